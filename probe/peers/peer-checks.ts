/**
 * A probe checks itself against probes at other locations. A session with a peer's MX shows that port 25 is
 * open, and a peer's reply to a message shows that nothing intercepts it and that the inbox works. This
 * decides when to do either. It uses callbacks instead of promises, so that the simulator can run it.
 */
import { hourMs, minuteMs } from '../../common/durations.ts'
import { selfCheckIntervalMsMin } from '../../common/limits.ts'
import { type PeerStep, peerStepsOf } from '../../common/monitor-types/peer-steps.ts'
import { isFailure } from '../../common/outcomes.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { TestPlan } from '../../common/wire/assignment.ts'
import type { Peer, PeerCheck } from '../../common/wire/peers.ts'
import type { Outcome } from '../../common/wire/results.ts'
import type { RunningTest, TestOrder } from '../runner/test-order.ts'
import type { AskPeer, Need } from './ask-peers.ts'
import { type Answer, CheckRounds, type Question } from './check-rounds.ts'

type Options = {
  runtime: Pick<Runtime, 'monotonicMs' | 'setTimer'>
  openSession: AskPeer
  exchangeMessages: AskPeer
  /** `relay`: it also sends through that account. */
  inbox: 'none' | 'listener' | 'mailbox' | 'relay'
}

/** By then its outage is confirmed, and a monitor that stays down must leave messages for the others. */
const pressingFailuresMax = 4

const answers: readonly Outcome[] = ['refused', 'deferred', 'bounced', 'dns', 'tls']

const allUseAccounts = (peers: readonly Peer[]): boolean => peers.every(({ uses_account }) => uses_account)

function sessionPauseMs(peers: readonly Peer[], failures: number): number {
  if (failures > 0) return Math.min(5 * minuteMs, selfCheckIntervalMsMin * failures)
  return allUseAccounts(peers) ? hourMs : 5 * minuteMs
}

function messagePauseMs(peers: readonly Peer[], failures: number): number {
  const usualMs = allUseAccounts(peers) ? 6 * hourMs : hourMs
  return failures > 0 ? Math.min(usualMs, selfCheckIntervalMsMin * 2 ** failures) : usualMs
}

export class PeerChecker {
  readonly #options: Options
  readonly #rounds: Record<PeerStep, CheckRounds>
  /** By monitor, the failed tests since its last pass. */
  readonly #failures = new Map<string, number>()
  #peers: readonly Peer[] = []
  #testsPort25 = true

  constructor(options: Options) {
    const { runtime } = options
    this.#options = options
    this.#rounds = {
      port_25: new CheckRounds({
        runtime,
        ask: (...asked) => this.#openSession(...asked),
        headStartMs: 2000,
        pauseMs: sessionPauseMs,
      }),
      inbox: new CheckRounds({
        runtime,
        ask: (...asked) => this.#exchangeMessages(...asked),
        headStartMs: 15_000,
        pauseMs: messagePauseMs,
      }),
    }
  }

  setPeers(peers: readonly Peer[], { testsPort25 } = { testsPort25: true }): void {
    const { inbox } = this.#options
    const hasFirstTest = testsPort25 && !this.#testsPort25
    this.#testsPort25 = testsPort25
    const needsMessages = inbox === 'listener' || inbox === 'mailbox'
    this.#peers = peers
    this.#rounds.port_25.setPeers(peers)
    if (hasFirstTest) this.#rounds.port_25.request(Number.POSITIVE_INFINITY, 'routine')
    this.#rounds.inbox.setPeers(
      peers
        .filter(({ answers_messages }) => needsMessages && answers_messages)
        // The reply lands in our own account.
        .map((peer) => (inbox === 'mailbox' ? { ...peer, uses_account: true } : peer)),
    )
  }

  stop(): void {
    this.setPeers([])
  }

  stepsOf(plan: TestPlan): PeerStep[] {
    return this.#peers.length > 0 ? peerStepsOf(plan, this.#options.inbox === 'relay') : []
  }

  latest(): Record<PeerStep, PeerCheck | null> {
    return { port_25: this.#rounds.port_25.latest(), inbox: this.#rounds.inbox.latest() }
  }

  /** Checks at once, because by the end of the test a fault of our own may be over. */
  connectionFailed(order: TestOrder): void {
    this.#rounds.port_25.request(this.#sessionSinceMs(order, this.#options.runtime.monotonicMs()), 'failure')
  }

  serverAnswered(): void {
    this.#rounds.port_25.noteSuccess()
  }

  /** Messages go out at the times of a self-check. An account is used only if the test is about to fail. */
  selfCheckDue(test: RunningTest, sinceMs: number): void {
    const { course, phase, told, followUp, ending } = test.state
    // An error may come from a host that intercepts port 25 or DNS. Only a message rules that out.
    const wasAnswered = ending !== null && answers.includes(ending.outcome)
    const step = phase === 'over' ? wasAnswered && 'port_25' : 'inbox'
    if (!step || !course.peerSteps?.includes(step)) return
    const isFailing = wasAnswered || (phase === 'out' && (told.control || followUp !== undefined))
    this.#rounds.inbox.request(sinceMs, isFailing ? this.#needOf(test.order) : 'precaution')
  }

  workedFor(test: RunningTest, { step, sinceMs }: { step: PeerStep; sinceMs: number }, answer: Answer): void {
    const testStartedMs = test.state.startedAt.monotonicMs
    const question: Question =
      step === 'inbox'
        ? { testStartedMs, sinceMs, need: this.#needOf(test.order) }
        : { testStartedMs, sinceMs: this.#sessionSinceMs(test.order, sinceMs), need: 'failure' }
    this.#rounds[step].workedDuring(question, answer)
  }

  testEnded({ order, state: { back, course, ending } }: RunningTest): void {
    if (order.kind !== 'test' || this.#peers.length === 0) return
    const { monitor_id } = order.plan
    if (back !== null) this.#failures.delete(monitor_id)
    else if (ending !== null && isFailure(ending.outcome))
      this.#failures.set(monitor_id, (this.#failures.get(monitor_id) ?? 0) + 1)
    if (back !== null && course.peerSteps?.includes('inbox')) this.#rounds.inbox.noteSuccess()
  }

  /**
   * A provider may list an address that connects and sends nothing, so its MX is spared unless a test needs
   * port 25. Sessions that fail go on, because only they show the repair.
   */
  #openSession(...[peer, need, done]: Parameters<AskPeer>): void {
    const isFailing = (this.#rounds.port_25.latest() ?? 'passed') !== 'passed'
    if (peer.uses_account && need !== 'failure' && !this.#testsPort25 && !isFailing) done('not_tried')
    else this.#options.openSession(peer, need, done)
  }

  /** A session shows the coordinator whether the peer's inbox is closed, so it must not wait for its turn. */
  #exchangeMessages(...[peer, need, done]: Parameters<AskPeer>): void {
    const startedMs = this.#options.runtime.monotonicMs()
    this.#options.exchangeMessages(peer, need, (response) => {
      const hasJustStopped = response === 'silent' && this.#rounds.port_25.latest() === 'passed'
      if (hasJustStopped && !peer.uses_account) this.#rounds.port_25.request(startedMs, 'routine')
      done(response)
    })
  }

  #needOf(order: TestOrder): Need {
    const failures = order.kind === 'test' ? (this.#failures.get(order.plan.monitor_id) ?? 0) : 0
    return failures < pressingFailuresMax ? 'failure' : 'routine'
  }

  /** A provider may block a client that connects all day and sends nothing. */
  #sessionSinceMs(order: TestOrder, sinceMs: number): number {
    return allUseAccounts(this.#peers) && this.#needOf(order) === 'routine'
      ? sinceMs - 15 * minuteMs
      : sinceMs
  }
}
