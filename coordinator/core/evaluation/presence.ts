/** Decides which locations still test a monitor: they are online, and have a recent result that counts. */

import { batchAgeMsMax, clockToleranceMs } from '../../../common/limits.ts'
import { forwardMailboxStage, isRelayStage, ownNetworkStage } from '../../../common/outcomes.ts'
import type { Evidence, Moment, MonitorRules, MonitorState, VotingLocation } from './evidence.ts'
import { independentCount } from './failure-domain.ts'
import { greylistingHoldMs } from './greylisting.ts'
import { currentUntilMs, staleAfterMs } from './verdict.ts'

/** After a break on the coordinator's side, all probes reconnect within this time. */
const reconnectMs = 60_000

/** The coordinator or another probe has only just returned, so this one may be next. */
function mayBeReturning({ probe_id }: VotingLocation, { evidence, nowMs }: Moment): boolean {
  const othersMs = evidence.locations.map((other) =>
    other.probe_id === probe_id || other.only_reconnected ? 0 : (other.connected_ms ?? 0),
  )
  return nowMs < Math.max(evidence.observing_since_ms, ...othersMs) + reconnectMs
}

export const isOffline = (location: VotingLocation, moment: Moment): boolean =>
  location.lost && !mayBeReturning(location, moment)

/** A substitute has no schedule, so it owes no results. */
const isCurrent = (location: VotingLocation, moment: Moment): boolean =>
  !location.planned || moment.nowMs <= freshUntilMs(location, moment.evidence.observing_since_ms, moment)

/** Whether the location is online with a recent result, or may be about to reconnect. */
export const isStillTesting = (location: VotingLocation, moment: Moment): boolean =>
  (!location.lost && isCurrent(location, moment)) || mayBeReturning(location, moment)

/** Records in the state how many locations no longer test, and which probes leave it without a quorum. */
export function withAbsences(
  { absent: _, unusable: before = [], ...state }: MonitorState,
  moment: Moment,
): MonitorState {
  if (!state.watched) return state
  const absent = moment.evidence.locations.filter((one) => one.planned && !isStillTesting(one, moment)).length
  const unusable = unusableProbes(before, moment)
  return { ...state, ...(absent > 0 && { absent }), ...(unusable.length > 0 && { unusable }) }
}

/**
 * The connected probes without usable results, if the monitor has no quorum without them. A probe stays among
 * them until it has a result, so that a coordinator's restart does not look like a repair.
 */
function unusableProbes(before: readonly string[], moment: Moment): string[] {
  const connected = moment.evidence.locations.filter(({ planned, lost }) => planned && !lost)
  const isUsable = (location: VotingLocation) =>
    before.includes(location.probe_id)
      ? moment.nowMs <= freshUntilMs(location, null, moment)
      : isCurrent(location, moment)
  const unusable = connected.filter((location) => !isUsable(location) && !isTurnedAway(location))
  if (unusable.length === 0 || independentCount(connected.filter(isUsable)) >= moment.rules.quorum) return []
  return unusable.map(({ probe_id }) => probe_id)
}

/**
 * The monitored server rejects or ignores this probe. That is no fault of the probe, and has its own warning.
 */
const isTurnedAway = ({ tests: [newest] }: VotingLocation): boolean =>
  ['sender_blocked', 'responder_not_updated', 'not_joined', 'on_trial'].includes(newest?.reason ?? '')

/**
 * Until when the location's last usable result is fresh. With `graceFromMs`, it has as long for a result
 * from that time, and from when it could first test.
 */
export function freshUntilMs(
  location: VotingLocation,
  graceFromMs: number | null,
  { rules, evidence }: Moment,
): number {
  const graceMs =
    graceFromMs === null ? 0 : Math.max(startsByMs(location, evidence), admittedByMs(location), graceFromMs)
  return Math.max(agesFromMs(location, rules), graceMs) + staleAfterMs(rules)
}

/** When a server that greylists this location as a new sender should let it pass. */
function admittedByMs({ assigned_ms, address_since_ms, tests: [newest] }: VotingLocation): number {
  if (newest?.reason !== 'never_passed_greylisting') return 0
  return Math.max(assigned_ms, address_since_ms ?? 0) + greylistingHoldMs(newest)
}

/** A probe's clock can be this far behind without its results being rejected. */
const clockLagMsMax = batchAgeMsMax + clockToleranceMs

/**
 * From when a location's first test is expected. A replacement probe follows its own clock, whose lag is
 * unknown until its first result.
 */
function startsByMs({ assigned_ms, lost, tests }: VotingLocation, evidence: Evidence): number {
  const isReplacement = evidence.locations.some((other) => other.planned && other.assigned_ms < assigned_ms)
  const hasTested = (tests[0]?.finished_ms ?? 0) >= assigned_ms
  return isReplacement && !lost && !hasTested ? assigned_ms + clockLagMsMax : assigned_ms
}

/**
 * The time from which a location's last usable result ages. A test that abstains is not usable, but a single
 * one is tolerated: the location gets one more interval, counted from its last passing test.
 */
const agesFromMs = (location: VotingLocation, rules: MonitorRules): number =>
  (lastUsableResultMs(location) ?? 0) + (abstains(location) ? rules.period_s * 1000 : 0)

/** The end of the newest test or, if that abstains, the start of the last passing one. Or null. */
export const lastUsableResultMs = (location: VotingLocation): number | null =>
  (abstains(location) ? location.passed_ms : location.tests.slice(0, 1).map(currentUntilMs)[0]) ?? null

/**
 * Whether the location's newest verdict abstains. With a short interval, the newest failure always awaits its
 * self-check, so the test before it decides.
 */
export const abstains = ({ tests }: VotingLocation): boolean =>
  tests.find(({ verdict }) => verdict !== 'waiting')?.verdict === 'abstain'

/** All probes use the same forward mailbox, and the same access token of the customer. */
const sharedStages: readonly (string | null | undefined)[] = [forwardMailboxStage, 'oauth']

/**
 * Records in the state the connected probes without usable results, for which placement tries a spare
 * (fleet/handover.ts).
 */
export function withStalledProbes(
  { stalled: before = [], ...state }: MonitorState,
  moment: Moment,
): MonitorState {
  const { locations } = moment.evidence
  const idsOf = (test: (location: VotingLocation) => boolean) =>
    locations.filter(test).map(({ probe_id }) => probe_id)
  const atSharedStage = idsOf(({ tests: [newest] }) => sharedStages.includes(newest?.stage))
  const sharesCause = ({ probe_id }: VotingLocation) =>
    atSharedStage.length > 1 && atSharedStage.includes(probe_id)
  const stalled = state.watched
    ? idsOf((one) => !sharesCause(one) && isStalled(one, before.includes(one.probe_id), moment))
    : // Earlier probes stay on the list, so that the monitor does not go back and forth between them.
      [...new Set([...before, ...idsOf(cannotTest)])]
  return stalled.length === 0 ? state : { ...state, stalled }
}

/** Before the first pass, any other result may be due to a wrong target. */
const cannotTest = ({ tests: [newest] }: VotingLocation): boolean =>
  newest?.outcome === 'not_run' && (newest.stage === ownNetworkStage || isRelayStage(newest.stage))

/** A single test that does not count is tolerated. Only a usable result ends a stall. */
function isStalled(location: VotingLocation, wasStalled: boolean, moment: Moment): boolean {
  const [newest, previous] = location.tests.filter(({ verdict }) => verdict !== 'waiting')
  if (!location.planned || location.lost) return false
  if (newest?.verdict === 'abstain' && (wasStalled || previous?.verdict === 'abstain')) return true
  return wasStalled ? moment.nowMs > freshUntilMs(location, null, moment) : !isStillTesting(location, moment)
}
