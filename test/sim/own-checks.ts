/** The production control look-ups and peer checks of one probe process, on a simulated network. */

import type { Runtime } from '../../common/runtime.ts'
import type { Peer } from '../../common/wire/peers.ts'
import { ControlLookups } from '../../probe/control-lookups.ts'
import type { AskPeer, PeerResponse } from '../../probe/peers/ask-peers.ts'
import { PeerChecker } from '../../probe/peers/peer-checks.ts'
import { createOwnChecks, type OwnChecks } from '../../probe/runner/own-checks.ts'
import { selfCheckMsMax } from '../../probe/schedule/self-checks.ts'

/** What works at this moment, by probe. */
export type PeerNetwork = {
  peersOf: (probeId: string) => Peer[]
  resolves: (probeId: string) => boolean
  sends: (probeId: string) => boolean
  /** How the peer would respond at this moment. */
  session: (probeId: string, peerId: string) => PeerResponse
  exchange: (probeId: string, peerId: string) => PeerResponse
  dialogueMs: () => number
}

type Setup = { hasRelay: boolean; hasReferences: boolean }
type Timers = Pick<Runtime, 'monotonicMs' | 'setTimer'>

/** As in common/dns, probe/peers/sessions.ts and probe/peers/messages.ts. */
const timeoutsMs = { lookup: 7000, session: 10_000, message: 20_000 }
const lookupMs = 30

export class SimOwnChecks implements OwnChecks {
  readonly #id: string
  readonly #timers: Timers
  readonly #network: PeerNetwork
  readonly #setup: Setup
  #current: { checks: OwnChecks; peers: PeerChecker }

  constructor(probeId: string, timers: Timers, network: PeerNetwork, setup: Setup) {
    this.#setup = setup
    this.#id = probeId
    this.#timers = timers
    this.#network = network
    this.#current = this.#create()
  }

  rulesFor: OwnChecks['rulesFor'] = (order) => this.#current.checks.rulesFor(order)
  perform: OwnChecks['perform'] = (...given) => this.#current.checks.perform(...given)
  checkPort25: OwnChecks['checkPort25'] = (test) => this.#current.checks.checkPort25(test)
  attemptFailed: OwnChecks['attemptFailed'] = (...given) => this.#current.checks.attemptFailed(...given)
  testEnded: OwnChecks['testEnded'] = (test) => this.#current.checks.testEnded(test)
  latest = () => this.#current.peers.latest()
  serverAnswered = (): void => this.#current.peers.serverAnswered()

  /** Skipping a healthy period discards all timers. */
  renew(): void {
    this.#current = this.#create()
  }

  #create() {
    const lookups = new ControlLookups({
      runtime: { ...this.#timers, randomBytes: (count) => Buffer.alloc(count) },
      lookUp: () => this.#lookUp(),
      logger: { warn: () => {}, info: () => {} },
    })
    const peers = new PeerChecker({
      runtime: this.#timers,
      openSession: this.#openSession,
      exchangeMessages: this.#exchangeMessages,
      inbox: this.#setup.hasRelay ? 'relay' : 'listener',
    })
    peers.setPeers(this.#network.peersOf(this.#id))
    return {
      peers,
      checks: createOwnChecks({ lookups, peers, hasReferences: () => this.#setup.hasReferences }),
    }
  }

  #lookUp(): PromiseLike<unknown> {
    const { setTimer } = this.#timers
    const then = (answered: () => void, failed: (error: string) => void) =>
      this.#network.resolves(this.#id)
        ? setTimer(lookupMs, answered)
        : setTimer(timeoutsMs.lookup, () => failed('timeout'))
    return { then } as unknown as PromiseLike<unknown>
  }

  readonly #openSession: AskPeer = ({ probe_id }, _need, done) => {
    const response = this.#network.session(this.#id, probe_id)
    this.#timers.setTimer(response === 'silent' ? timeoutsMs.session : this.#network.dialogueMs(), () =>
      done(response),
    )
  }

  readonly #exchangeMessages: AskPeer = ({ probe_id, uses_account }, need, done) => {
    const network = this.#network
    const { setTimer } = this.#timers
    if (uses_account && need === 'precaution') return done('not_tried')
    if (network.session(this.#id, probe_id) !== 'answered') {
      setTimer(timeoutsMs.message, () => done('silent'))
      return
    }
    const bothWaysMs = network.dialogueMs() + network.dialogueMs()
    setTimer(bothWaysMs, () => {
      if (network.exchange(this.#id, probe_id) === 'answered') done('answered')
      else setTimer(selfCheckMsMax - bothWaysMs, () => done('silent'))
    })
  }
}
