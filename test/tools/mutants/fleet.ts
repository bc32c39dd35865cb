/** Mutations of the rules that span several outages: flapping, past outages, and fleet-wide failures. */
import type { Mutant } from './mutant.ts'

const alerts = 'test/flow/alerting/transcripts.slow.test.ts'
const transcripts = 'test/scenarios/evaluation-transcripts.test.ts'
const guard = 'test/unit/alerting/core-mass-outage-hold.test.ts'
const verdict = 'test/unit/evaluation/verdict.test.ts'
const fleet = 'test/flow/fleet/fleet.slow.test.ts'

export const noticeMutants: Mutant[] = [
  {
    name: 'flapping-never-noticed',
    file: 'coordinator/core/alerting/flapping.ts',
    find: '.length >= ordinaryOutagesMax',
    replace: '.length > 1000',
    why: 'The third outage within an hour is UNSTABLE.',
    caughtBy: {
      file: alerts,
      test: 'flapping > the second outage is ordinary, and the UP of the third waits for 15 minutes of passes',
    },
  },
  {
    name: 'unstable-ends-at-first-return',
    file: 'coordinator/core/alerting/flapping.ts',
    find: 'endedMs + steadyAfterMs',
    replace: 'endedMs',
    why: 'The UP of a flapping monitor waits for 15 minutes of passes.',
    caughtBy: {
      file: alerts,
      test: 'flapping > the second outage is ordinary, and the UP of the third waits for 15 minutes of passes',
    },
  },
  {
    name: 'acknowledgement-outlives-incident',
    file: 'coordinator/core/alerting/series.ts',
    find: 'if (previous.acknowledged !== null) return',
    replace: 'if (previous.acknowledged === undefined) return',
    why: 'An acknowledged escalation is not handed on.',
    caughtBy: {
      file: alerts,
      test: 'flapping > whoever acknowledged in a later step is alerted at once too',
    },
  },
  {
    name: 'flap-restarts-escalation',
    file: 'coordinator/core/alerting/series.ts',
    find: 'return { ...series, last, asked }',
    replace: 'return {}',
    why: 'Steps go on across unacknowledged flaps.',
    caughtBy: {
      file: alerts,
      test: 'flapping > steps go on across unacknowledged flaps, and wait while tests pass',
    },
  },
  {
    name: 'undelivered-never-reported',
    file: 'coordinator/core/alerting/past.ts',
    find: 'if (!wasDue ||',
    replace: 'if (wasDue ||',
    why: 'An outage that nobody was told about is reported afterwards.',
    caughtBy: { file: alerts, test: 'undelivered > the channel is down together with the server' },
  },
  {
    name: 'minority-ends-outage',
    file: 'coordinator/core/evaluation/incident.ts',
    find: 'votes.map(withEarlierFailure)',
    replace: 'votes',
    why: 'A location fails until it has a new result.',
    caughtBy: { file: transcripts, test: 'quorum > more fail than pass' },
  },
  {
    name: 'past-outage-told-in-pieces',
    file: 'coordinator/core/evaluation/past-outage.ts',
    find: 'nowMs >= deadlineMs || !isBeingReported(past, moment)',
    replace: 'true',
    why: 'An outage that is reported in several batches is one outage.',
    caughtBy: {
      file: 'test/flow/evaluation/past.slow.test.ts',
      test: 'a past outage, reported one result at a time while another region stayed connected > is two outages if one test passed in between',
    },
  },
  {
    name: 'past-outage-ends-at-any-pass',
    file: 'coordinator/core/evaluation/past-outage.ts',
    find: '.failing >= rules.quorum) passingSinceMs = null',
    replace: '.failing >= 1000) passingSinceMs = null',
    why: 'One region that gets through does not end the outage of a quorum.',
    caughtBy: {
      file: 'test/flow/evaluation/past.slow.test.ts',
      test: 'a past outage, reported one result at a time while another region stayed connected > is one outage with one notification in mode seed',
    },
  },
  {
    name: 'past-outage-not-told',
    file: 'coordinator/core/evaluation/past-outage.ts',
    find: 'finishedMs < nowMs - delayedAfterMs',
    replace: 'finishedMs < nowMs - 1000 * 24 * 3600 * delayedAfterMs',
    why: 'An outage that ended before its results arrived is reported.',
    caughtBy: { file: transcripts, test: 'past-outage > while no coordinator was there' },
  },
  {
    name: 'past-outage-told-twice',
    file: 'coordinator/core/evaluation/past-outage.ts',
    find: 'reported.state = withReported(reported.state, span)',
    replace: 'return reported',
    why: 'Failures that arrive later belong to the past outage that was already reported.',
    caughtBy: {
      file: transcripts,
      test: 'past-outage > whose other witnesses are heard an hour later is told of once',
    },
  },
  {
    name: 'past-outage-first-alone',
    file: 'coordinator/core/evaluation/past-outage.ts',
    find: 'if (!isKnownOutage && !shouldReport(past, effect.ended_ms)) return reported',
    replace:
      'if (reported.effects.length > 0 || (!isKnownOutage && !shouldReport(past, effect.ended_ms))) return reported',
    why: 'Each of several outages in one absence is reported.',
    caughtBy: { file: transcripts, test: 'past-outage > of two outages while no coordinator was there' },
  },
  {
    name: 'past-outage-settles-all-until-now',
    file: 'coordinator/core/evaluation/past-outage.ts',
    find: 'ended_ms: Math.max(effect.ended_ms, past.decided_ms) }',
    replace: 'ended_ms: moment.nowMs }',
    why: 'A failure after the end of a past outage belongs to another one.',
    caughtBy: {
      file: 'test/sim/past-duty.test.ts',
      test: 'a simulated outage > that occurs twice while the coordinator is offline is reported twice',
    },
  },
  {
    name: 'past-outage-settles-earlier-ones',
    file: 'coordinator/core/evaluation/past-outage.ts',
    find: 'state.late?.settled_all_ms ?? state.settled_all_ms',
    replace: 'state.settled_all_ms',
    why: 'A reported past outage settles its own failures, but not earlier ones that arrive later.',
    caughtBy: {
      file: transcripts,
      test: 'past-outage > whose witnesses are heard after a later one was told of',
    },
  },
  {
    name: 'past-outage-settled-by-an-answer',
    file: 'coordinator/core/evaluation/past-outage.ts',
    find: 'state.late?.settled ?? state.settled',
    replace: 'state.settled',
    why: 'A question about the present does not settle a past outage of which more may be reported.',
    caughtBy: {
      file: transcripts,
      test: 'past-outage > whose last witness is heard after a question about the present was answered',
    },
  },
  {
    name: 'past-outage-begins-before-what-passed',
    file: 'coordinator/core/evaluation/past-outage.ts',
    find: 'if (endsWithoutOutage(result)) replayed = settleUpTo(lastPassMs(votes), replayed, moment.evidence)',
    replace: '',
    why: 'A failure that the others answered with passes does not begin a later outage.',
    caughtBy: { file: transcripts, test: 'rare-steps > partial, and one region fails still' },
  },
  {
    name: 'past-outage-ends-in-the-next',
    file: 'coordinator/core/evaluation/past-outage.ts',
    find: 'firstPassMs(decided_ms, { ...moment, evidence: sentBefore })',
    replace: 'firstPassMs(decided_ms, moment)',
    why: 'An outage that goes on does not hide the one before it.',
    caughtBy: {
      file: transcripts,
      test: 'past-outage > that one vantage saw, with one pass before another that goes on',
    },
  },
  {
    name: 'past-outage-swallowed',
    file: 'coordinator/core/evaluation/evaluate.ts',
    find: 'evaluateDelayedResults({ ...before, incident }, moment)',
    replace: 'evaluateDelayedResults({ ...before, incident, late: null }, moment)',
    why: 'An outage that was over before the present one is reported before it.',
    caughtBy: { file: transcripts, test: 'past-outage > that was followed by another, which goes on' },
  },
  {
    name: 'past-outage-in-maintenance-by-its-start',
    file: 'coordinator/core/monitors/maintenance.ts',
    find: 'found !== null && end_ms <= found.ends_ms ? found : null',
    replace: 'found !== null && start_ms <= end_ms ? found : null',
    why: 'Maintenance keeps an outage from the customer only if it covers all of it.',
    caughtBy: {
      file: 'test/flow/monitors/maintenance.test.ts',
      test: 'an outage that is reported after it has ended > and outlasted a weekly window sends a notification',
    },
  },
]

export const fleetMutants: Mutant[] = [
  {
    name: 'guard-never-ends',
    file: 'coordinator/core/alerting/mass-outage-hold.ts',
    find: 'holdUntilMs: nowMs < untilMs ? untilMs : null,',
    replace: 'holdUntilMs: nowMs + massOutageHoldMs,',
    why: 'The mass-outage hold delays alerts for three minutes and ends by itself.',
    caughtBy: {
      file: guard,
      test: 'a mass outage > that continues holds no further alerts, however long it lasts',
    },
  },
  {
    name: 'guard-begins-again',
    file: 'coordinator/core/alerting/mass-outage-hold.ts',
    find: 'nowMs > hold.seen_ms + apartMs',
    replace: 'nowMs > hold.since_ms + massOutageHoldMs',
    why: 'A mass failure that goes on is guarded once.',
    caughtBy: {
      file: guard,
      test: 'a mass outage > that continues holds no further alerts, however long it lasts',
    },
  },
  {
    name: 'monitors-counted-for-domains',
    file: 'coordinator/store/alerting/mass-outage-hold.ts',
    find: 'outageCountsOf(count ?? { domains: 0, servers: 0 }, watched)',
    replace: '{ failing: (await sql`select from incidents where resolved_at is null`).length, watched }',
    why: 'Many monitors of one mail system are one mail system.',
    caughtBy: { file: fleet, test: 'a mass outage > counts many monitors of one mail domain as one domain' },
  },
  {
    name: 'confirmation-not-counted',
    file: 'coordinator/store/incidents/incident-log.ts',
    find: ' down_at = clock_timestamp(),',
    replace: '',
    why: 'An unconfirmed incident counts for the mass-outage hold from when it is confirmed.',
    caughtBy: {
      file: fleet,
      test: 'a mass outage > that was unconfirmed while the probes were offline counts from its confirmation',
    },
  },
  {
    name: 'blindness-told-monitor-by-monitor',
    file: 'coordinator/core/incidents/monitoring-outage.ts',
    find: 'if (unevaluated < unevaluatedMonitorsMin) return',
    replace: 'if (unevaluated < unevaluatedMonitorsMin * 1000) return',
    why: 'One fault of ours is one page to the operator, not one a monitor.',
    caughtBy: {
      file: 'test/unit/incidents/core-monitoring-outage.test.ts',
      test: "monitors that cannot be evaluated > are reported together from the fifth on, under the fifth one's incident code",
    },
  },
  {
    name: 'blind-spell-hides-what-joins',
    file: 'coordinator/core/incidents/monitoring-outage.ts',
    find: 'if (nowMs < outage.told_ms + notifyAgainMs) return',
    replace: 'if (nowMs < outage.told_ms + 1000 * notifyAgainMs) return',
    why: 'Incidents that join a monitoring outage are reported at most once an hour.',
    caughtBy: {
      file: 'test/flow/alerting/transcripts.slow.test.ts',
      test: 'blind-spell > what joins a spell that lasts is told of again, once an hour at most',
    },
  },
  {
    name: 'past-outage-not-guarded',
    file: 'coordinator/core/alerting/phase.ts',
    find: "unlessMassOutage({ name: 'ended' })",
    replace: "{ name: 'ended' }",
    why: 'Many past outages are reported to customers after the hold, like other outages.',
    caughtBy: {
      file: fleet,
      test: 'an outage that ended before it was reported > at many mail systems is reported to the operator at once, and to every customer by the end of the hold',
    },
  },
  {
    name: 'earlier-return-contradicts',
    file: 'coordinator/core/evaluation/contradiction.ts',
    find: ' && other.started_ms >= started_ms',
    replace: '',
    why: 'Mail that came back elsewhere before an outage began speaks against no probe that sees it first.',
    caughtBy: {
      file: 'test/unit/evaluation/contradiction.test.ts',
      test: 'mail that fails for one probe > and returned from elsewhere before is not: the outage may have begun since',
    },
  },
  {
    name: 'wide-failure-votes',
    file: 'coordinator/core/evaluation/self-checks/fails-widely.ts',
    find: 'return contradicted >= Math.max(contradictedMin, tooMany)',
    replace: 'return contradicted > contradictedMax + Math.max(contradictedMin, tooMany)',
    why: 'A probe that fails for many monitors that are well elsewhere abstains.',
    caughtBy: { file: verdict, test: 'a probe fails widely > with 3 mail systems of 10 monitors' },
  },
]
