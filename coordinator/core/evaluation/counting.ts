/**
 * Decides which results count. Each test gets its verdict here, once, and votes are based only on verdicts:
 *
 * 1. Only a test that really ran counts (for logins, see logins.ts).
 * 2. A pass always counts.
 * 3. A failure does not count if it may be specific to the probe: the probe has not joined the monitor by a
 *    pass, it is rejected while another location passes, or it is deferred 30 days after its last pass.
 * 4. Any other failure counts if the steps that it depends on worked at its probe (self-checks/rule.ts).
 *
 * verdict.ts applies these rules to one test. This file supplies the context from the other locations.
 */
import type { Outcome } from '../../../common/wire/results.ts'
import type { Span } from '../time/spans.ts'
import { defersOnly, firstPassSince } from './blocked.ts'
import type {
  Evidence,
  LocationEvidence,
  Moment,
  MonitorRules,
  MonitorState,
  VotingLocation,
} from './evidence.ts'
import { independentCount } from './failure-domain.ts'
import { abstains, isOffline, isStillTesting } from './presence.ts'
import { allWork } from './self-checks/rule.ts'
import type { TestFact } from './verdict.ts'
import { isKnownSender, isPass, isRejectedWidely, verdictOf } from './verdict.ts'
import { assignedLocations, castVote, isLocationGone } from './votes.ts'

type Known = Pick<MonitorState, 'blocked' | 'incident'>

/** Without a reference server, a re-test replaces missing evidence if no other location has to agree. */
const mayRepeatInstead = ({ quorum }: MonitorRules, evidence: Evidence): boolean =>
  evidence.without_references === true &&
  (quorum === 1 || independentCount(assignedLocations(evidence)) < quorum)

/** Gives every test of every location its verdict. This is where a failure counts or does not. */
export function applyVerdicts(state: Known, rules: MonitorRules, evidence: Evidence, nowMs: number): Moment {
  const isWaived = mayRepeatInstead(rules, evidence)
  return withAllVerdicts(state, rules, evidence, nowMs, () => isWaived)
}

/**
 * Lets a re-test replace the self-check at the last remaining location, which has no peer to check itself
 * against. That is enough for MAYBE DOWN, but not for a past outage or a warning about lost mail.
 */
export function waiveForLastLocation(state: Known, moment: Moment): Moment {
  const { rules, evidence, nowMs } = moment
  if (!evidence.without_references || rules.quorum === 1) return moment
  const voters = evidence.locations.filter((location) => mayVoteFail(location, moment))
  if (independentCount(voters) !== 1) return moment
  const isVoter: Waiver = ({ probe_id }) => voters.some((voter) => voter.probe_id === probe_id)
  return withAllVerdicts(state, rules, evidence, nowMs, isVoter)
}

type Waiver = (location: LocationEvidence) => boolean

/** Includes a location that left after it had failed, so that no waived self-check completes a quorum. */
function mayVoteFail(location: VotingLocation, moment: Moment): boolean {
  const cast = castVote(location, 0, moment)
  return cast.vote === 'pass' ? !isOffline(location, moment) : !isLocationGone(cast, moment)
}

function withAllVerdicts(
  state: Known,
  rules: MonitorRules,
  evidence: Evidence,
  nowMs: number,
  waivesSelfCheck: Waiver,
): Moment {
  const rejections = rejectionPeriods(state, evidence)
  const agreed = agreedOutcomes(evidence)
  const withVerdicts = (location: LocationEvidence, is_last_resort = false): VotingLocation => ({
    ...location,
    tests: location.tests.map((test) => {
      const rejects_all = rejections.some(
        (at) => test.started_ms >= at.start_ms && test.started_ms < at.end_ms,
      )
      const circumstances = {
        rejects_all,
        defers_only_this: test.unexplained === true && defersOnly(location, state.blocked, evidence),
        may_repeat:
          waivesSelfCheck(location) && !wasCutOff(location, test, evidence) && !doubtsPort(location),
        locations_agree: agreed.includes(test.outcome),
        has_responder: evidence.has_responder === true,
        is_last_resort,
      }
      // This runs for every test of every evaluation, and adding fields to a spread is slow.
      return Object.assign({}, test, verdictOf(test, location, nowMs, circumstances))
    }),
  })
  const moment = {
    rules,
    evidence: { ...evidence, locations: evidence.locations.map((one) => withVerdicts(one)) },
    nowMs,
  }
  const isOnTrial = ({ joined_ms, is_refused }: LocationEvidence) => joined_ms === null && !is_refused
  // If no location that has joined is left, the failures of a trial are enough for MAYBE DOWN.
  if (!evidence.locations.some(isOnTrial) || moment.evidence.locations.some((one) => isWitness(one, moment)))
    return moment
  const locations = evidence.locations.map((one) => withVerdicts(one, isOnTrial(one)))
  return { rules, evidence: { ...evidence, locations }, nowMs }
}

const isWitness = (location: VotingLocation, moment: Moment): boolean =>
  location.joined_ms !== null && !abstains(location) && isStillTesting(location, moment)

/**
 * The periods in which policy rejections count as failures. A broken virus scanner responds much like a
 * blocklist, so the text cannot tell them apart. Once a location that used to pass is rejected, every
 * rejection counts until any location passes.
 */
function rejectionPeriods({ blocked, incident }: Known, evidence: Evidence): Span[] {
  return evidence.locations.flatMap((location): Span[] => {
    const block = blocked[location.probe_id]
    if (block === undefined || !isKnownSender(block.since_ms, location) || isRejectedWidely(location))
      return []
    if (!block.passed_elsewhere) return [{ start_ms: block.since_ms, end_ms: Number.POSITIVE_INFINITY }]
    // Keep an open incident going until the rejected locations have tested again.
    const isOfIncident = incident?.kind === 'down' && block.since_ms >= incident.since_ms
    const passMs = isOfIncident ? firstPassSince(block.since_ms, evidence) : null
    return passMs === null ? [] : [{ start_ms: block.since_ms, end_ms: passMs }]
  })
}

/** How two independent locations that used to pass now fail, although all their steps work. */
function agreedOutcomes({ locations }: Evidence): Outcome[] {
  const failing = locations.flatMap(({ domain, tests, joined_ms }) => {
    const newest = tests.find(({ outcome, steps }) => outcome !== 'not_run' && allWork(steps))
    return joined_ms === null || newest === undefined ? [] : { domain, outcome: newest.outcome }
  })
  return [...Map.groupBy(failing, ({ outcome }) => outcome)].flatMap(([outcome, alike]) =>
    !isPass(outcome) && independentCount(alike) >= 2 ? outcome : [],
  )
}

/** Relayed mail has reached a server that is silent to the probe. That holds until the probe passes again. */
function doubtsPort({ tests }: LocationEvidence): boolean {
  const isDoubted = ({ steps }: TestFact) => steps.some(({ source }) => source === 'relayed_pass')
  const decisive = tests.find((test) => isPass(test.outcome) || isDoubted(test))
  return decisive !== undefined && isDoubted(decisive)
}

/** A connected probe reports a failure within this time. */
const reportMsMax = 10_000

/** The result was delayed by a reconnect while a coordinator ran, so the probe's network was down. */
function wasCutOff({ connected_ms }: LocationEvidence, test: TestFact, evidence: Evidence): boolean {
  const { started_ms, finished_ms, reported_ms = finished_ms } = test
  const waited = reported_ms > finished_ms + reportMsMax && (connected_ms ?? 0) > finished_ms
  return waited && evidence.observing_since_ms < started_ms
}
