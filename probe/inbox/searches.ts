/**
 * A search reads every folder of a mailbox to its end. All tests that ask before one begins share it, so a
 * mass outage costs no more than one search after another. Times are monotonic.
 */
import { minuteMs, secondMs } from '../../common/durations.ts'

export const searchMsMax = 30 * secondMs
const gapMs = secondMs
/** After an unfinished search, more follow unasked, so that the problem ends without a failing test. */
const retryMs = 30 * secondMs
/** A flood that is read within this time does not make the mailbox count as failing. */
const lastingMs = 2 * minuteMs

type Answer = PromiseWithResolvers<boolean>

export class Searches {
  #next: Answer | undefined
  #running: { answer: Answer | undefined; startedMs: number } | undefined
  #endedMs = Number.NEGATIVE_INFINITY
  #trouble: { problem: string; sinceMs: number } | undefined

  /** Whether a search that began after this call was finished. */
  request(): Promise<boolean> {
    this.#next ??= Promise.withResolvers()
    return this.#next.promise
  }

  get isRunning(): boolean {
    return this.#running !== undefined
  }

  get dueMs(): number {
    if (this.isRunning || !(this.#next || this.#trouble)) return Number.POSITIVE_INFINITY
    return this.#endedMs + (this.#next ? gapMs : retryMs)
  }

  get lastingProblem(): string | undefined {
    const trouble = this.#trouble
    return trouble && this.#endedMs - trouble.sinceMs >= lastingMs ? trouble.problem : undefined
  }

  begin(nowMs: number): void {
    this.#running = { answer: this.#next, startedMs: nowMs }
    this.#next = undefined
  }

  isOverdue(nowMs: number): boolean {
    return nowMs - (this.#running?.startedMs ?? nowMs) >= searchMsMax
  }

  /** `problem`: why it is unfinished, if it is. */
  end(nowMs: number, problem: string | undefined): void {
    this.#running?.answer?.resolve(problem === undefined)
    this.#running = undefined
    this.#endedMs = nowMs
    this.#trouble = problem === undefined ? undefined : { problem, sinceMs: this.#trouble?.sinceMs ?? nowMs }
  }

  /** The connection is lost. */
  abandon(): void {
    this.#running?.answer?.resolve(false)
    this.#next?.resolve(false)
    this.#running = undefined
    this.#next = undefined
  }
}
