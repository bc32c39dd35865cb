/** The tests of one problem period: when each really began, and what the coordinators recorded. */
import type { Outcome } from '../../common/wire/results.ts'

const lost: readonly Outcome[] = [
  'timeout',
  'echo',
  'bounced',
  'refused',
  'deferred',
  'unreachable',
  'tls',
  'dns',
  'auth',
]

/** The oracles' own definitions of a lost and a returned message, independent of the product's. */
export const isLost = (outcome: Outcome): boolean => lost.includes(outcome)
export const isReturned = (outcome: Outcome): boolean => outcome === 'ok' || outcome === 'slow'

export type KnownTest = {
  id: string
  probeId: string
  outcome: Outcome
  /** By the probe's clock, corrected as the coordinators do. */
  startedMs: number
  /** When a coordinator first received the result, and when the test began, in true time. */
  toldMs: number
  beganMs: number
  /** The true start plus the duration that the probe measured. */
  endedMs: number
  /** Like `startedMs`, of the failed attempt that its result names. */
  attemptMs?: number | undefined
}

export class KnownTests {
  readonly #begun = new Map<string, number>()
  readonly #told = new Map<string, KnownTest>()

  get all(): KnownTest[] {
    return [...this.#told.values()]
  }

  begun(id: string, atMs: number): void {
    this.#begun.set(id, atMs)
  }

  told({ tookMs, ...test }: Omit<KnownTest, 'beganMs' | 'endedMs'> & { tookMs: number }): void {
    const beganMs = this.#begun.get(test.id)
    if (beganMs !== undefined && !this.#told.has(test.id))
      this.#told.set(test.id, { ...test, beganMs, endedMs: beganMs + tookMs })
  }

  isTold = (id: string): boolean => this.#told.has(id)

  forget(): void {
    this.#begun.clear()
    this.#told.clear()
  }
}
