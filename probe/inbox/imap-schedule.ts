/** When imap.ts searches, polls, reselects its mailbox, and renews its folder list. Times are monotonic. */
import { relistMs } from '../../common/imap/filing.ts'
import type { Searches } from './searches.ts'

export type Intervals = { pollMs?: number; reopenMs?: number }

/**
 * The mailbox is reselected this often, because some servers stop announcing mail. Dovecot, for example,
 * keeps a session attached to a mailbox that was deleted and recreated, and never announces anything.
 */
const reopenMsDefault = 5 * 60_000
const pollMsDefault = 30_000
/** Shorter, because without IDLE, or in a tag's folder, only polling finds new mail. */
const pollMsWithoutIdle = 10_000

export class ImapSchedule {
  readonly #intervals: Intervals
  readonly #searches: Searches
  /** A search was requested since the login. */
  #wantsNewList = false
  #relistedMs = Number.NEGATIVE_INFINITY
  /** When all filter folders are checked next. */
  #pollFiledMs = 0
  #sweptMs: number

  constructor(intervals: Intervals, searches: Searches, nowMs: number) {
    this.#intervals = intervals
    this.#searches = searches
    this.#sweptMs = nowMs
  }

  dueAt(nowMs: number): { beginsSearch: boolean; isStale: boolean } {
    const { reopenMs = reopenMsDefault } = this.#intervals
    return { beginsSearch: nowMs >= this.#searches.dueMs, isStale: nowMs - this.#sweptMs >= reopenMs }
  }

  noteSweep(nowMs: number): void {
    this.#sweptMs = nowMs
  }

  requestNewList(): void {
    this.#wantsNewList = true
  }

  needsNewList(nowMs: number): boolean {
    return this.#wantsNewList && !this.#searches.isRunning && nowMs >= this.#relistedMs + relistMs
  }

  noteNewList(nowMs: number): void {
    this.#wantsNewList = false
    this.#relistedMs = nowMs
    this.#pollFiledMs = nowMs
  }

  pollMs({ isAllAnnounced }: { isAllAnnounced: boolean }): number {
    const { pollMs = pollMsDefault } = this.#intervals
    return isAllAnnounced ? pollMs : Math.min(pollMs, pollMsWithoutIdle)
  }

  isFiledDue(nowMs: number): boolean {
    return nowMs >= this.#pollFiledMs && !this.#searches.isRunning
  }

  pollFiledAt(dueMs: number): void {
    this.#pollFiledMs = dueMs
  }
}
