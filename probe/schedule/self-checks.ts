/**
 * Schedules self-checks, which show that the probe is healthy. Many tests may request one at once, and a
 * single round that started late enough serves them all. Each round uses two reference servers: if neither
 * replies, the probe is at fault, and if one does, the other server is broken. An idle probe runs self-checks
 * too, so that a dead reference server is found before the first monitor depends on it.
 */
import { controlTurnMs } from '../../common/limits.ts'
import type { Reference } from '../../common/wire/assignment.ts'

/**
 * The longest timeout of a self-check. It is also capped at half the test's timeout, so that a self-check
 * sent together with the test ends first.
 */
export const controlMsMax = 60_000
/** Older rounds are discarded, because no test runs this long without requesting another. */
const rememberedMs = 15 * 60_000
const togetherMax = 2
/** The interval between rounds while the probe has nothing to test. */
const idleMs = 2 * 60_000

/** A round of self-checks: those still running, and whether any has returned. */
type Turn = { startedMs: number; timeoutMs: number; underWay: Set<string>; returned: boolean }

/** The reference servers to test concurrently. */
export type ControlTurn = { references: readonly Reference[]; timeoutMs: number }

/** All times monotonic, in ms. */
export class ControlTurns {
  #references: readonly Reference[] = []
  #next = 0
  #freeAtMs = 0
  #turns: Turn[] = []
  /** The timeout for the requested round, or null if none is requested. */
  #wantedTimeoutMs: number | null = null
  /** Consecutive failed self-checks. Once every reference server has failed, only a new request retries. */
  #failures = 0
  #idle = false

  /** `idle`: the probe has no monitors, so no test would request a self-check. */
  setReferences(references: readonly Reference[], { idle = false } = {}): void {
    this.#idle = idle
    const known = new Set(this.#references.map(keyOf))
    if (!references.some((reference) => known.has(keyOf(reference)))) this.#freeAtMs = 0
    this.#references = references
    this.#next %= Math.max(1, references.length)
  }

  /**
   * Requests a round that starts at or after `sinceMs`, for a test with this timeout. A round that is running
   * or has passed satisfies the request.
   */
  request(sinceMs: number, testTimeoutMs: number): void {
    if (this.#turns.some((turn) => turn.startedMs >= sinceMs)) return
    this.#wantedTimeoutMs = Math.max(this.#wantedTimeoutMs ?? 0, Math.min(controlMsMax, testTimeoutMs / 2))
  }

  /**
   * Returns the round to start, if one is needed and enough time has passed since the last. The caller must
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

  /** If a whole round fails, the next reference servers are tried, each of them once. */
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

  /** When to call `next` again, or null if no round is needed or there are no reference servers. */
  nextWakeAt(): number | null {
    if (this.#references.length === 0) return null
    if (this.#wantedTimeoutMs !== null) return this.#freeAtMs
    return this.#idle ? this.#nextIdleMs() : null
  }

  /** Counts from the last round. New reference servers are checked at once. */
  #nextIdleMs(): number {
    return this.#freeAtMs === 0 ? 0 : this.#freeAtMs - controlTurnMs + idleMs
  }
}

const keyOf = ({ address, host, port }: Reference): string => `${address} ${host ?? ''} ${port ?? ''}`
