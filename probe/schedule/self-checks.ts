/**
 * Decides when control trips start, which prove the probe's health. Many tests may ask for one at once; a
 * trip that started late enough serves them all. Trips go to two references at a time: if neither mail
 * returns, the fault is ours, and if one does, the other reference is out of order. A probe that has nothing
 * to test makes them too, so that a dead reference is found before the first monitor depends on it.
 */
import { controlTurnMs } from '../../common/limits.ts'
import type { Reference } from '../../common/wire/assignment.ts'

/**
 * The longest timeout of a control trip. It gets at most half of the test's own, so that a trip sent together
 * with the test ends first.
 */
export const controlMsMax = 60_000
/** Older turns serve no test: none lasts this long without asking again. */
const rememberedMs = 15 * 60_000
const togetherMax = 2
/** Between the turns of a probe that has nothing to test. */
const idleMs = 2 * 60_000

/** Its trips that are still under way, and whether one has returned. */
type Turn = { startedMs: number; timeoutMs: number; underWay: Set<string>; returned: boolean }

/** To be asked at the same time. */
export type ControlTurn = { references: readonly Reference[]; timeoutMs: number }

/** All times monotonic, in ms. */
export class ControlTurns {
  #references: readonly Reference[] = []
  #next = 0
  #freeAtMs = 0
  #turns: Turn[] = []
  /** The timeout of the trips that are wanted; null if none are. */
  #wantedTimeoutMs: number | null = null
  /** References that failed in a row. Once every one has, only a new request tries again. */
  #failures = 0
  #idle = false

  /** `idle`: the probe has no monitor whose tests would ask. */
  setReferences(references: readonly Reference[], { idle = false } = {}): void {
    this.#idle = idle
    const known = new Set(this.#references.map(keyOf))
    if (!references.some((reference) => known.has(keyOf(reference)))) this.#freeAtMs = 0
    this.#references = references
    this.#next %= Math.max(1, references.length)
  }

  /**
   * Asks for trips started at `sinceMs` or later, for a test with this timeout. Trips that are under way or
   * have returned will do.
   */
  request(sinceMs: number, testTimeoutMs: number): void {
    if (this.#turns.some((turn) => turn.startedMs >= sinceMs)) return
    this.#wantedTimeoutMs = Math.max(this.#wantedTimeoutMs ?? 0, Math.min(controlMsMax, testTimeoutMs / 2))
  }

  /**
   * The references to go to now, if trips are wanted and the last turn is long enough ago. The caller must
   * then call `started`.
   */
  next(nowMs: number): ControlTurn | undefined {
    const timeoutMs =
      this.#wantedTimeoutMs ?? (this.#idle && nowMs >= this.#nextIdleMs() ? controlMsMax : null)
    const count = this.#references.length
    if (timeoutMs === null || count === 0 || nowMs < this.#freeAtMs) return undefined
    const inTurn = [...this.#references.slice(this.#next), ...this.#references.slice(0, this.#next)]
    const references = inTurn.slice(0, togetherMax)
    this.#next = (this.#next + references.length) % count
    return { references, timeoutMs }
  }

  started(ids: readonly string[], { timeoutMs }: ControlTurn, nowMs: number): void {
    this.#wantedTimeoutMs = null
    this.#freeAtMs = nowMs + controlTurnMs
    this.#turns = this.#turns.filter((turn) => nowMs - turn.startedMs < rememberedMs)
    this.#turns.push({ startedMs: nowMs, timeoutMs, underWay: new Set(ids), returned: false })
  }

  /** A turn from which nothing returned serves nobody: the next references are asked, each of them once. */
  ended(id: string, returned: boolean): void {
    const turn = this.#turns.find(({ underWay }) => underWay.delete(id))
    if (turn === undefined) return
    if (returned) {
      turn.returned = true
      this.#failures = 0
      return
    }
    this.#failures += 1
    if (turn.returned || turn.underWay.size > 0) return
    this.#turns = this.#turns.filter((other) => other !== turn)
    const servedSince = this.#turns.some((other) => other.startedMs >= turn.startedMs)
    if (!servedSince && this.#failures < this.#references.length) this.request(turn.startedMs, turn.timeoutMs)
  }

  /** When `next` should be asked again; null where nothing is wanted or there is nobody to ask. */
  nextWakeAt(): number | null {
    if (this.#references.length === 0) return null
    if (this.#wantedTimeoutMs !== null) return this.#freeAtMs
    return this.#idle ? this.#nextIdleMs() : null
  }

  /** Counted from the last turn; at once for references that have had none. */
  #nextIdleMs(): number {
    return this.#freeAtMs === 0 ? 0 : this.#freeAtMs - controlTurnMs + idleMs
  }
}

const keyOf = ({ address, host, port }: Reference): string => `${address} ${host ?? ''} ${port ?? ''}`
