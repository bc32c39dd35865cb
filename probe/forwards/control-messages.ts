/**
 * Messages that the probe sends straight to the forward mailbox. All locations share that mailbox, so its
 * failure would look like a confirmed outage of every customer. None is sent while all forwards arrive.
 * Times are monotonic.
 */
import { minuteMs, secondMs } from '../../common/durations.ts'
import type { Runtime } from '../../common/runtime.ts'

export const controlTag = 'control'

/** The same for all monitors, so that one with a short timeout cannot make the mailbox look broken. */
export const controlTimeoutMs = minuteMs
/** Each counts against the limits of the mailbox and of the probe's relay. */
export const controlGapMs = 15 * secondMs
const retryGapMsMax = 5 * minuteMs
/** A throttled mailbox lets some messages through, so one that arrives does not end the doubt at once. */
const calmMs = 3 * minuteMs
const rememberedMs = 15 * minuteMs

/** A test that has failed. It needs a control message that was sent at or after `sinceMs`. */
export type Question = { startedMs: number; sinceMs: number; timeoutMs: number }

/** `tookMs`: null if it failed, and undefined while it is under way. */
type Sent = { id: string; startedMs: number; tookMs?: number | null }

/** From one failed control message until one that was sent after the last failed one has arrived. */
type Trouble = { problem: string; fromMs: number; lastMs: number; untilMs: number }

type Options = {
  runtime: Pick<Runtime, 'monotonicMs' | 'setTimer'>
  /** Starts one, and returns its id. `ended` must follow, but not before this has returned. */
  send: () => string
}

export class ControlMessages {
  readonly #options: Options
  readonly #waiting = new Map<Question, (worked: boolean) => void>()
  #sent: Sent[] = []
  #trouble: Trouble | undefined
  #next: { atMs: number; cancel: () => void } | undefined
  #isStopped = false

  constructor(options: Options) {
    this.#options = options
  }

  /** Ensures that one starts at or after `sinceMs`. While they fail, they are repeated anyway. */
  request(sinceMs: number): void {
    if (this.isFailing() || this.#sent.some(({ startedMs }) => startedMs >= sinceMs)) return
    this.#sendBy(this.#options.runtime.monotonicMs())
  }

  forwardArrived(): void {
    if (this.isFailing()) this.#sendBy(this.#options.runtime.monotonicMs())
  }

  /** Whether the mailbox has worked throughout the test. */
  worked(question: Question): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<boolean>()
    this.#waiting.set(question, resolve)
    this.request(question.sinceMs)
    this.#answer(question, resolve)
    return promise
  }

  /** `problem`: null if it arrived without being deferred. */
  ended(id: string, problem: string | null): void {
    const sent = this.#sent.find((one) => one.id === id)
    if (sent === undefined) return
    const nowMs = this.#options.runtime.monotonicMs()
    sent.tookMs = problem === null ? nowMs - sent.startedMs : null
    if (problem !== null) {
      const fromMs = this.isFailing() ? (this.#trouble?.fromMs ?? nowMs) : nowMs
      const lastMs = Math.max(sent.startedMs, this.#trouble?.lastMs ?? 0)
      this.#trouble = { problem, fromMs, lastMs, untilMs: Number.POSITIVE_INFINITY }
    }
    const trouble = this.#trouble
    if (trouble !== undefined && this.isFailing()) {
      const good = this.#sent.find((one) => one.startedMs > trouble.lastMs && hasArrived(one))
      if (good !== undefined) trouble.untilMs = good.startedMs
      else this.#sendBy(nowMs + Math.min(retryGapMsMax, (nowMs - trouble.fromMs) / 4))
    }
    for (const [question, resolve] of this.#waiting) this.#answer(question, resolve)
  }

  /** For the operator. */
  problem(): string | null {
    const trouble = this.#trouble
    return trouble && this.#options.runtime.monotonicMs() < trouble.untilMs + calmMs ? trouble.problem : null
  }

  stop(): void {
    this.#isStopped = true
    this.#next?.cancel()
    for (const [question, resolve] of this.#waiting) this.#answer(question, resolve)
  }

  isFailing(): boolean {
    return this.#trouble?.untilMs === Number.POSITIVE_INFINITY
  }

  #answer(question: Question, resolve: (worked: boolean) => void): void {
    const worked = this.#verdict(question)
    if (worked === undefined) return
    this.#waiting.delete(question)
    resolve(worked)
  }

  /** Undefined while it depends on a message that has not ended. */
  #verdict({ startedMs, sinceMs, timeoutMs }: Question): boolean | undefined {
    const calmSinceMs = startedMs - Math.min(calmMs, timeoutMs)
    if (this.#isStopped || (this.#trouble !== undefined && this.#trouble.untilMs > calmSinceMs)) return false
    const first = this.#sent.findIndex((one) => one.startedMs >= sinceMs)
    // One that was overtaken is probably lost.
    const decisive = this.#sent.slice(0, first + 1)
    if (first < 0 || decisive.some(({ tookMs }) => tookMs === undefined)) return undefined
    // A mailbox that takes this long may have made the test time out.
    return (decisive.at(-1)?.tookMs ?? timeoutMs) <= timeoutMs / 2
  }

  #sendBy(wantedMs: number): void {
    const { runtime, send } = this.#options
    const atMs = Math.max(wantedMs, (this.#sent.at(-1)?.startedMs ?? Number.NEGATIVE_INFINITY) + controlGapMs)
    if (this.#isStopped || (this.#next !== undefined && this.#next.atMs <= atMs)) return
    this.#next?.cancel()
    const cancel = runtime.setTimer(Math.max(0, atMs - runtime.monotonicMs()), () => {
      this.#next = undefined
      const startedMs = runtime.monotonicMs()
      this.#sent = [
        ...this.#sent.filter((one) => one.startedMs > startedMs - rememberedMs),
        { id: send(), startedMs },
      ]
    })
    this.#next = { atMs, cancel }
  }
}

const hasArrived = ({ tookMs }: Sent): boolean => typeof tookMs === 'number'
