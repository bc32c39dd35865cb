/** Decides which of the follow-ups that are due (follow-up.ts) are sent, and which of them go on trying. */
import { relayWaitS } from '../../common/follow-up.ts'
import type { Failure, RoundTripRules, TestEvent } from '../runner/round-trip-state.ts'
import { isMailOrder, type MonitorOrder, type RunningTest, type TestOrder } from '../runner/test-order.ts'
import { SharedFollowUps } from './shared-follow-ups.ts'
import { SpentFollowUps } from './spent-follow-ups.ts'

export type FollowUpsOptions = {
  /** Starts the follow-up of this test, if possible, and returns its id. */
  start: (first: MonitorOrder) => string
  isRunning: (testId: string) => boolean
  dispatch: (testId: string, event: TestEvent) => void
  isForwardMailboxInTrouble: () => boolean
}

/**
 * More follow-ups would only fill the server's queue and use up the relay's quota. Beyond this limit, each
 * test is in effect a follow-up of the unanswered ones, so it ends at the short timeout without its own.
 */
const inARowMax = 3

/** The coordinator times its request by another clock. */
const requestMarginS = 15
/** The wait is reported, and the probe link limits it. */
const repeatsForS = 86_400

export class FollowUps {
  readonly #options: FollowUpsOptions
  /** For each monitor, the follow-ups since its last passing test. */
  readonly #inARow = new Map<string, number>()
  /** For each monitor, when the first relayed message was sent that has timed out, with no pass since. */
  readonly #unansweredMs = new Map<string, number>()
  readonly #shared = new SharedFollowUps()
  readonly #spent = new SpentFollowUps()

  constructor(options: FollowUpsOptions) {
    this.#options = options
  }

  /**
   * Behind a relay, the coordinator asks for a new message once greylisting would be over. That message
   * follows up the first, and so gets only a follow-up's time. `nowMs` is monotonic.
   */
  rulesFor(order: TestOrder, { relayed, followUp }: RoundTripRules, nowMs: number): Partial<RoundTripRules> {
    if (order.kind !== 'test' || order.cause !== 'job' || order.requested || !relayed || !followUp) return {}
    const sinceMs = this.#unansweredMs.get(order.plan.monitor_id) ?? nowMs
    const waitedS = (nowMs - sinceMs) / 1000
    if (waitedS < relayWaitS(followUp) - requestMarginS || waitedS > repeatsForS) return {}
    return { repeats: { sinceMs }, followUp: { ...followUp, timeoutS: followUp.waitS } }
  }

  /** The test is overdue. `nowMs` is monotonic. */
  due({ order, state }: RunningTest, nowMs: number): void {
    const { start, isRunning, dispatch, isForwardMailboxInTrouble } = this.#options
    // It could not count, and would double the load on a mailbox that is throttled.
    if (state.course.forwarded && isForwardMailboxInTrouble()) return
    if (order.kind !== 'test' || !this.#allow(order.plan.monitor_id)) return
    const send = () => {
      if (!isRunning(start(order))) dispatch(order.id, { kind: 'follow_up_ended' })
    }
    const sendLate = () => {
      dispatch(order.id, { kind: 'follow_up_sent' })
      send()
    }
    const address = state.sent?.detail.address
    if (address === undefined || !this.#shared.share(address, order.id, nowMs, sendLate)) send()
  }

  /** Whether this is a follow-up that makes no further attempt after this failure. */
  givesUp(order: TestOrder, { outcome, detail: { address } }: Failure): boolean {
    const { isRunning } = this.#options
    if (order.kind !== 'test' || order.cause !== 'follow_up' || !isRunning(order.id)) return false
    const isSpent = !isRunning(order.firstTestId ?? '') && this.#inARow.has(order.plan.monitor_id)
    if (!isSpent || outcome !== 'unreachable' || address === undefined) return false
    return !this.#spent.mayRetry(address, order.id)
  }

  /** Call for every test that has ended, whether it is a follow-up or not. */
  ended({ order, state }: RunningTest): void {
    if (order.kind !== 'test') return
    this.#spent.ended(order.id)
    const { monitor_id } = order.plan
    const startedMs = state.startedAt.monotonicMs
    const unansweredMs = this.#unansweredMs.get(monitor_id) ?? startedMs
    if (state.back !== null) this.passed(monitor_id, startedMs)
    else if (state.course.relayed && state.ending?.outcome === 'timeout')
      this.#unansweredMs.set(monitor_id, unansweredMs)
    if (order.cause === 'follow_up')
      this.#options.dispatch(order.firstTestId ?? '', { kind: 'follow_up_ended' })
    const answeredMs = state.back !== null && isMailOrder(order) ? startedMs : null
    this.#shared.ended(state.sent?.detail.address ?? '', order.id, answeredMs)
  }

  passed(monitorId: string, startedMs = Number.POSITIVE_INFINITY): void {
    this.#inARow.delete(monitorId)
    if (startedMs >= (this.#unansweredMs.get(monitorId) ?? 0)) this.#unansweredMs.delete(monitorId)
  }

  #allow(monitorId: string): boolean {
    const sent = this.#inARow.get(monitorId) ?? 0
    if (sent < inARowMax) this.#inARow.set(monitorId, sent + 1)
    return sent < inARowMax
  }
}
