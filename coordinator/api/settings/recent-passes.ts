import { hash } from 'node:crypto'
import { minuteMs } from '../../../common/durations.ts'
import type { Runtime } from '../../../common/runtime.ts'

const lastsMs = 5 * minuteMs

const digestOf = (settings: object): string => hash('sha256', JSON.stringify(settings))

/** Each probe's latest test, so that saving right after a pass does not send a second message. */
export class RecentPasses<Test extends { ok: boolean }> {
  readonly #runtime: Pick<Runtime, 'monotonicMs'>
  readonly #latest = new Map<string, { digest: string; test: Test; untilMs: number }>()

  constructor(runtime: Pick<Runtime, 'monotonicMs'>) {
    this.#runtime = runtime
  }

  note(probeId: string, settings: object, test: Test): void {
    const untilMs = this.#runtime.monotonicMs() + lastsMs
    this.#latest.set(probeId, { digest: digestOf(settings), test, untilMs })
  }

  /** A pass serves once. */
  take(probeId: string, settings: object): Test | undefined {
    const { digest, test, untilMs = 0 } = this.#latest.get(probeId) ?? {}
    this.#latest.delete(probeId)
    const isCurrent = this.#runtime.monotonicMs() < untilMs && digest === digestOf(settings)
    return isCurrent && test?.ok ? test : undefined
  }
}
