/** The connected locations without usable results, for which placement tries a spare (fleet/stand-ins.ts). */
import { forwardMailboxStage } from '../../../common/outcomes.ts'
import type { Location, Moment, MonitorState } from './evidence.ts'
import { freshUntilMs, isWorking } from './presence.ts'

/** The forward mailbox and the customer's access token are the same for every probe. */
const sharedStages: readonly (string | null | undefined)[] = [forwardMailboxStage, 'oauth']

export function withStalled({ stalled: before = [], ...state }: MonitorState, moment: Moment): MonitorState {
  const stalled = moment.evidence.locations
    .filter((location) => state.watched && isStalled(location, before.includes(location.probe_id), moment))
    .map(({ probe_id }) => probe_id)
  return stalled.length === 0 ? state : { ...state, stalled }
}

/** A single test that does not count is tolerated. Only a usable result ends a stall. */
function isStalled(location: Location, wasStalled: boolean, moment: Moment): boolean {
  const [newest, previous] = location.tests.filter(({ verdict }) => verdict !== 'waiting')
  if (!location.planned || location.lost || sharedStages.includes(newest?.stage)) return false
  if (newest?.verdict === 'abstain' && (wasStalled || previous?.verdict === 'abstain')) return true
  return wasStalled ? moment.nowMs > freshUntilMs(location, null, moment) : !isWorking(location, moment)
}
