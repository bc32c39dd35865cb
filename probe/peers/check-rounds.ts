/**
 * Checks one step against the peers, in rounds that all tests share, and says whether it worked during a
 * test. A round passes if any peer answers. All times are monotonic.
 */
import { selfCheckIntervalMsMin } from '../../common/limits.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { Peer, PeerCheck } from '../../common/wire/peers.ts'
import { type AskPeer, askPeers, type Need, needs, type RoundEnd } from './ask-peers.ts'

type Options = {
  runtime: Pick<Runtime, 'monotonicMs' | 'setTimer'>
  ask: AskPeer
  /** How long peers have to answer before the next one with an account is asked too. */
  headStartMs: number
  /** The time until the next round if no test asks for one, after so many failed rounds in a row. */
  pauseMs: (peers: readonly Peer[], failures: number) => number
}

/** `sinceMs`: a round that started earlier is too old to speak for the test. */
export type Question = { testStartedMs: number; sinceMs: number; need: Need }
/** Undefined: no peer could be tried. */
export type Answer = (check: PeerCheck | undefined) => void

type Round = { startedMs: number; need: Need }
type Waiting = Question & { answer: Answer; cancelTimeout: () => void }

/** A round that starts together with a test is a moment later than it. */
const sameMomentMs = 1000
/** A result waits for the next round, but not for a peer that is silent. */
const waitMsMax = selfCheckIntervalMsMin + 5000

export class CheckRounds {
  readonly #options: Options
  readonly #running = new Set<Round>()
  readonly #waiting = new Set<Waiting>()
  #peers: readonly Peer[] = []
  #wanted: Need | undefined
  #freeAtMs = Number.NEGATIVE_INFINITY
  /** The starts of the newest rounds that passed and that failed. */
  #passedMs = Number.NEGATIVE_INFINITY
  #failedMs = Number.NEGATIVE_INFINITY
  #failures = 0
  /** The first sign that the step works after the newest failed round. */
  #worksSinceMs = Number.NEGATIVE_INFINITY
  /** The peer that answered last, for as long as its silence would suggest a fault of our own. */
  #reliableId: string | undefined
  #cancelWanted = (): void => {}
  #cancelRoutine = (): void => {}

  constructor(options: Options) {
    this.#options = options
  }

  /** New peers are tried at once. Without any, nothing more happens. */
  setPeers(peers: readonly Peer[]): void {
    if (JSON.stringify(peers) === JSON.stringify(this.#peers)) return
    this.#peers = peers
    if (!peers.some(({ probe_id }) => probe_id === this.#reliableId)) this.#reliableId = undefined
    this.#cancelRoutine()
    this.#cancelWanted()
    const need = this.#wanted === 'failure' ? 'failure' : 'routine'
    this.#wanted = undefined
    this.request(Number.POSITIVE_INFINITY, need)
    this.#answerWaiting()
  }

  latest(): PeerCheck | null {
    if (this.#peers.length === 0 || Math.max(this.#passedMs, this.#failedMs) === Number.NEGATIVE_INFINITY)
      return null
    return this.#passedMs > this.#failedMs ? 'passed' : this.#failedCheck()
  }

  /** The step has just worked with some other server. */
  noteSuccess(): void {
    this.#worksSinceMs = Math.min(this.#worksSinceMs, this.#options.runtime.monotonicMs())
  }

  /** Ensures that a round starts at or after `sinceMs`. */
  request(sinceMs: number, need: Need): void {
    const covers = (other: Need) => needs.indexOf(other) >= needs.indexOf(need)
    const isRunning = [...this.#running].some((round) => round.startedMs >= sinceMs && covers(round.need))
    if (this.#peers.length === 0 || this.#passedMs >= sinceMs || isRunning) return
    if (this.#wanted !== undefined) {
      if (!covers(this.#wanted)) this.#wanted = need
      return
    }
    this.#wanted = need
    const { runtime } = this.#options
    const delayMs = Math.max(0, this.#freeAtMs - runtime.monotonicMs())
    this.#cancelWanted = runtime.setTimer(delayMs, () => this.#start())
  }

  /** Calls `answer` once, possibly at once. */
  workedDuring(question: Question, answer: Answer): void {
    this.request(question.sinceMs, question.need)
    const known = this.#checkFor(question)
    if (known !== 'open') {
      answer(known)
      return
    }
    const cancelTimeout = this.#options.runtime.setTimer(waitMsMax, () => {
      this.#waiting.delete(waiting)
      answer(this.#failedCheck())
    })
    const waiting = { ...question, answer, cancelTimeout }
    this.#waiting.add(waiting)
  }

  /** A passing round alone is not enough, because our own fault may have ended a moment before it. */
  #checkFor({ testStartedMs, sinceMs }: Question): PeerCheck | undefined | 'open' {
    if (this.#peers.length === 0) return undefined
    if (this.#worksSinceMs > testStartedMs + sameMomentMs || this.latest() === 'unanswered')
      return this.#failedCheck()
    // A precaution that spares the reliable peer's account cannot fail, so nothing waits for it.
    const isSpared = this.#peers.some((peer) => peer.probe_id === this.#reliableId && peer.uses_account)
    const running = [...this.#running].filter(
      ({ startedMs, need }) => startedMs >= testStartedMs && !(isSpared && need === 'precaution'),
    )
    if (this.#passedMs >= sinceMs)
      return running.some(({ startedMs }) => startedMs < this.#passedMs) ? 'open' : 'passed'
    return running.length > 0 || this.#wanted !== undefined ? 'open' : undefined
  }

  #failedCheck(): PeerCheck {
    return this.#reliableId === undefined ? 'unanswered' : 'stopped'
  }

  #start(): void {
    const round = { startedMs: this.#options.runtime.monotonicMs(), need: this.#wanted ?? 'routine' }
    this.#wanted = undefined
    this.#freeAtMs = round.startedMs + selfCheckIntervalMsMin
    this.#running.add(round)
    const isReliable = ({ probe_id }: Peer) => Number(probe_id === this.#reliableId)
    const peers = this.#peers.toSorted((a, b) => isReliable(b) - isReliable(a))
    askPeers(peers, round.need, this.#options, (end) => this.#ended(round, end))
  }

  #ended(round: Round, { answeredId, silentIds }: RoundEnd): void {
    this.#running.delete(round)
    // A round that spared the account of the reliable peer says nothing new.
    const hasFailed =
      this.#reliableId === undefined ? silentIds.length > 0 : silentIds.includes(this.#reliableId)
    if (answeredId !== undefined) this.#passed(round, answeredId)
    else if (hasFailed) this.#failed(round)
    if (answeredId !== undefined || round.need !== 'precaution') this.#planRoutine()
    // A precaution spares the accounts, which must take over before a test depends on them.
    else if (hasFailed && this.#failures === 1) this.request(Number.POSITIVE_INFINITY, 'routine')
    this.#answerWaiting()
  }

  #passed({ startedMs }: Round, peerId: string): void {
    this.#passedMs = Math.max(this.#passedMs, startedMs)
    if (startedMs < this.#failedMs) return
    this.#reliableId = peerId
    this.#failures = 0
    this.#worksSinceMs = Math.min(this.#worksSinceMs, startedMs)
  }

  #failed({ startedMs }: Round): void {
    if (startedMs < this.#failedMs) return
    // Another server has answered between two failed rounds, so the peers are at fault.
    if (this.#failedMs > this.#passedMs && this.#worksSinceMs < startedMs) this.#reliableId = undefined
    this.#failedMs = startedMs
    this.#failures += 1
    this.#worksSinceMs = this.#passedMs > startedMs ? this.#passedMs : Number.POSITIVE_INFINITY
  }

  #planRoutine(): void {
    const { runtime, pauseMs } = this.#options
    this.#cancelRoutine()
    if (this.#peers.length === 0) return
    this.#cancelRoutine = runtime.setTimer(pauseMs(this.#peers, this.#failures), () =>
      this.request(Number.POSITIVE_INFINITY, 'routine'),
    )
  }

  #answerWaiting(): void {
    for (const waiting of this.#waiting) {
      const known = this.#checkFor(waiting)
      if (known === 'open') continue
      this.#waiting.delete(waiting)
      waiting.cancelTimeout()
      waiting.answer(known)
    }
  }
}
