/** The connected locations without usable results, for which placement tries a spare (fleet/stand-ins.ts). */
import { forwardMailboxStage, isRelayStage, ownNetworkStage } from '../../../common/outcomes.ts'
import type { Location, Moment, MonitorState } from './evidence.ts'
import { freshUntilMs, isWorking } from './presence.ts'

/** All probes use the same forward mailbox, and the same access token of the customer. */
const sharedStages: readonly (string | null | undefined)[] = [forwardMailboxStage, 'oauth']

export function withStalled({ stalled: before = [], ...state }: MonitorState, moment: Moment): MonitorState {
  const { locations } = moment.evidence
  const idsOf = (test: (location: Location) => boolean) =>
    locations.filter(test).map(({ probe_id }) => probe_id)
  const atSharedStage = idsOf(({ tests: [newest] }) => sharedStages.includes(newest?.stage))
  const sharesCause = ({ probe_id }: Location) => atSharedStage.length > 1 && atSharedStage.includes(probe_id)
  const stalled = state.watched
    ? idsOf((one) => !sharesCause(one) && isStalled(one, before.includes(one.probe_id), moment))
    : // Earlier probes stay on the list, so that the monitor does not go back and forth between them.
      [...new Set([...before, ...idsOf(cannotTest)])]
  return stalled.length === 0 ? state : { ...state, stalled }
}

/** Before the first pass, any other result may be due to a wrong target. */
const cannotTest = ({ tests: [newest] }: Location): boolean =>
  newest?.outcome === 'not_run' && (newest.stage === ownNetworkStage || isRelayStage(newest.stage))

/** A single test that does not count is tolerated. Only a usable result ends a stall. */
function isStalled(location: Location, wasStalled: boolean, moment: Moment): boolean {
  const [newest, previous] = location.tests.filter(({ verdict }) => verdict !== 'waiting')
  if (!location.planned || location.lost) return false
  if (newest?.verdict === 'abstain' && (wasStalled || previous?.verdict === 'abstain')) return true
  return wasStalled ? moment.nowMs > freshUntilMs(location, null, moment) : !isWorking(location, moment)
}
