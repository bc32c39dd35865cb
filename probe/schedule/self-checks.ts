/**
 * Schedules self-checks, which show that the probe is healthy. Many tests may request one at once, and a
 * single round that started late enough serves them all. Each round uses two reference servers: if neither
 * replies, the probe is at fault, and if one does, the other server is broken. An idle probe runs self-checks
 * too, so that a dead reference server is found before the first monitor depends on it.
 */
import { selfCheckIntervalMsMin } from '../../common/limits.ts'
import type { Reference } from '../../common/wire/assignment.ts'

/**
 * The longest timeout of a self-check. It is also capped at half the test's timeout, so that a self-check
 * sent together with the test ends first.
 */
export const selfCheckMsMax = 60_000
/** Older rounds are discarded, because no test runs this long without requesting another. */
const rememberedMs = 15 * 60_000
const togetherMax = 2
/** The interval between rounds while the probe has nothing to test. */
const idleMs = 2 * 60_000

/** A round of self-checks: those still running, and whether any has returned. */
type Round = { startedMs: number; timeoutMs: number; underWay: Set<string>; returned: boolean }

export type SelfCheckRound = { references: readonly Reference[]; timeoutMs: number }

/** All times monotonic, in ms. */
export class SelfCheckRounds {
  #references: readonly Reference[] = []
  #next = 0
  #freeAtMs = 0
  #rounds: Round[] = []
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
    if (this.#rounds.some((round) => round.startedMs >= sinceMs)) return
    this.#wantedTimeoutMs = Math.max(this.#wantedTimeoutMs ?? 0, Math.min(selfCheckMsMax, testTimeoutMs / 2))
  }

  /**
   * Returns the round to start, if one is needed and enough time has passed since the last. The caller must
   * then call `started`.
   */
  next(nowMs: number): SelfCheckRound | undefined {
    const timeoutMs =
      this.#wantedTimeoutMs ?? (this.#idle && nowMs >= this.#nextIdleMs() ? selfCheckMsMax : null)
    const count = this.#references.length
    if (timeoutMs === null || count === 0 || nowMs < this.#freeAtMs) return undefined
    const inTurn = [...this.#references.slice(this.#next), ...this.#references.slice(0, this.#next)]
    const references = inTurn.slice(0, togetherMax)
    this.#next = (this.#next + references.length) % count
    return { references, timeoutMs }
  }

  started(ids: readonly string[], { timeoutMs }: SelfCheckRound, nowMs: number): void {
    this.#wantedTimeoutMs = null
    this.#freeAtMs = nowMs + selfCheckIntervalMsMin
    this.#rounds = this.#rounds.filter((round) => nowMs - round.startedMs < rememberedMs)
    this.#rounds.push({ startedMs: nowMs, timeoutMs, underWay: new Set(ids), returned: false })
  }

  /** If a whole round fails, the next reference servers are tried, each of them once. */
  ended(id: string, returned: boolean): void {
    const round = this.#rounds.find(({ underWay }) => underWay.delete(id))
    if (round === undefined) return
    if (returned) {
      round.returned = true
      this.#failures = 0
      return
    }
    this.#failures += 1
    if (round.returned || round.underWay.size > 0) return
    this.#rounds = this.#rounds.filter((other) => other !== round)
    const servedSince = this.#rounds.some((other) => other.startedMs >= round.startedMs)
    if (!servedSince && this.#failures < this.#references.length)
      this.request(round.startedMs, round.timeoutMs)
  }

  /** When to call `next` again, or null if no round is needed or there are no reference servers. */
  nextWakeAt(): number | null {
    if (this.#references.length === 0) return null
    if (this.#wantedTimeoutMs !== null) return this.#freeAtMs
    return this.#idle ? this.#nextIdleMs() : null
  }

  /** Counts from the last round. New reference servers are checked at once. */
  #nextIdleMs(): number {
    return this.#freeAtMs === 0 ? 0 : this.#freeAtMs - selfCheckIntervalMsMin + idleMs
  }
}

const keyOf = ({ address, host, port }: Reference): string => `${address} ${host ?? ''} ${port ?? ''}`
