/** Runs the control look-ups and peer checks that tests need. */
import type { PeerCheck } from '../../common/wire/peers.ts'
import type { ControlLookups } from '../control-lookups.ts'
import type { PeerChecker } from '../peers/peer-checks.ts'
import { failedPeerStep } from './network-failure.ts'
import type { Failure, RoundTripRules, TestEffect, TestEvent } from './round-trip-state.ts'
import type { RunningTest, TestOrder } from './test-order.ts'

export type OwnChecks = {
  /** What a test that starts now relies on. */
  rulesFor(order: TestOrder): Pick<RoundTripRules, 'checksNetwork' | 'hasReferences' | 'peerSteps'>
  /** Ignores the effects that are not its own. `answer` may be called at once. */
  perform(test: RunningTest, effect: TestEffect, answer: (event: TestEvent) => void): void
  /** Undefined if no peer could be tried. */
  checkPort25(test: RunningTest): Promise<PeerCheck | undefined>
  attemptFailed(order: TestOrder, failure: Failure): void
  testEnded(test: RunningTest): void
}

type Options = { lookups: ControlLookups; peers: PeerChecker; hasReferences: () => boolean }

export const createOwnChecks = ({ lookups, peers, hasReferences }: Options): OwnChecks => ({
  rulesFor(order) {
    if (order.kind !== 'test') return {}
    const peerSteps = peers.stepsOf(order.plan)
    return { checksNetwork: true, peerSteps, ...(hasReferences() && { hasReferences: true }) }
  },
  perform(test, effect, answer) {
    if (effect.kind === 'self_check') peers.selfCheckDue(test, effect.sinceMs)
    if (effect.kind === 'check_peers')
      peers.workedFor(test, effect, (check) => answer({ kind: 'peers_checked', check }))
    if (effect.kind === 'check_network')
      lookups.workedSince(test.state.startedAt.monotonicMs, (worked) => {
        if (effect.isAwaited) answer({ kind: 'network_checked', worked })
      })
  },
  checkPort25: (test) =>
    new Promise((answer) =>
      peers.workedFor(test, { step: 'port_25', sinceMs: test.state.startedAt.monotonicMs }, answer),
    ),
  attemptFailed(order, failure) {
    if (order.kind === 'test' && failedPeerStep(failure, peers.stepsOf(order.plan)))
      peers.connectionFailed(order)
  },
  testEnded: (test) => peers.testEnded(test),
})
