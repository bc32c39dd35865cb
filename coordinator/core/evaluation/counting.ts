/**
 * Decides which results count. Each test gets its verdict here, once, and votes are based only on verdicts:
 *
 * 1. Only a test that really ran counts (for logins, see logins.ts).
 * 2. A pass always counts.
 * 3. A failure does not count if it may be specific to the probe as a sender: it is rejected while another
 *    location passes, greylisted as a new sender, or unknown to the responder.
 * 4. Any other failure counts if the steps that it depends on worked at its probe (self-checks/rule.ts).
 *
 * verdict.ts applies these rules to one test. This file supplies the context from the other locations.
 */
import type { Outcome } from '../../../common/wire/results.ts'
import type { Span } from '../time/spans.ts'
import { firstPassSince } from './blocked.ts'
import type {
  Evidence,
  LocationEvidence,
  Moment,
  MonitorRules,
  MonitorState,
  VotingLocation,
} from './evidence.ts'
import { independentCount } from './failure-domain.ts'
import { isOffline } from './presence.ts'
import { allWork } from './self-checks/rule.ts'
import type { FailureCircumstances, TestFact } from './verdict.ts'
import { isKnownSender, isPass, isRejectedWidely, verdictOf } from './verdict.ts'
import { assignedLocations, castVote, isLocationGone, sawFailure } from './votes.ts'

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
  const withVerdicts = (
    location: LocationEvidence,
    more = (_: TestFact): FailureCircumstances => ({}),
  ): VotingLocation => ({
    ...location,
    tests: location.tests.map((test) => {
      const rejects_all = rejections.some(
        (at) => test.started_ms >= at.start_ms && test.started_ms < at.end_ms,
      )
      const circumstances = {
        rejects_all,
        may_repeat: waivesSelfCheck(location) && !wasCutOff(location, test, evidence),
        locations_agree: agreed.includes(test.outcome),
        maybe_ignored:
          test.outcome === 'timeout' &&
          test.started_ms < (location.answered_since_ms ?? Number.NEGATIVE_INFINITY),
        ...more(test),
      }
      // This runs for every test of every evaluation, and adding fields to a spread is slow.
      return Object.assign({}, test, verdictOf(test, location, nowMs, circumstances))
    }),
  })
  const answered = evidence.locations.filter(({ unanswered }) => !unanswered).map((one) => withVerdicts(one))
  const locations = evidence.locations.map(
    (location) =>
      answered.find(({ probe_id }) => probe_id === location.probe_id) ??
      withVerdicts(location, (test) =>
        test.outcome === 'timeout' ? newLocationCircumstances(test, answered) : {},
      ),
  )
  return { rules, evidence: { ...evidence, locations }, nowMs }
}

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
  const failing = locations.flatMap(({ domain, tests, passed_ms }) => {
    const newest = tests.find(({ outcome, steps }) => outcome !== 'not_run' && allWork(steps))
    return passed_ms === null || newest === undefined ? [] : { domain, outcome: newest.outcome }
  })
  return [...Map.groupBy(failing, ({ outcome }) => outcome)].flatMap(([outcome, alike]) =>
    !isPass(outcome) && independentCount(alike) >= 2 ? outcome : [],
  )
}

/** A connected probe reports a failure within this time. */
const reportMsMax = 10_000

/** The result was delayed by a reconnect while a coordinator ran, so the probe's network was down. */
function wasCutOff({ connected_ms }: LocationEvidence, test: TestFact, evidence: Evidence): boolean {
  const { started_ms, finished_ms, reported_ms = finished_ms } = test
  const waited = reported_ms > finished_ms + reportMsMax && (connected_ms ?? 0) > finished_ms
  return waited && evidence.observing_since_ms < started_ms
}

/**
 * A responder ignores return domains that it was not given, so a new location may time out although mail
 * works. Its timeout counts only if all locations known to the responder fail too, and only as much as
 * theirs.
 */
function newLocationCircumstances(
  { started_ms }: TestFact,
  answered: readonly VotingLocation[],
): FailureCircumstances {
  const newestUpTo = (atMs: number, { tests }: VotingLocation) =>
    tests.find((test) => test.started_ms <= atMs && (isPass(test.outcome) || sawFailure(test)))
  const latest = answered.flatMap((location) => {
    const test = newestUpTo(Number.POSITIVE_INFINITY, location)
    // Ignore what a location reported before it went offline.
    return test === undefined || (location.lost && test.started_ms < started_ms) ? [] : [test]
  })
  const hadBegun = answered.flatMap((location) => newestUpTo(started_ms, location) ?? []).some(sawFailure)
  const passedSince = firstPassSince(started_ms, { locations: [...answered] }) !== null
  const allFail = latest.length > 0 && latest.every(sawFailure)
  if (!hadBegun || passedSince || !allFail) return { maybe_ignored: true }
  return { unsupported: !latest.some(({ verdict }) => verdict === 'fail') }
}
