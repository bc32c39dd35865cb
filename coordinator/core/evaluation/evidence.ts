/** The inputs and outputs of an evaluation, as plain data. Times are UTC ms. */
import type { MxAnswer, Outcome } from '../../../common/wire/results.ts'
import type { FailureRun } from '../history/failure-run.ts'
import type { FailureDomain } from './failure-domain.ts'
import type { Vote } from './quorum.ts'
import type { TestFact, TestWithVerdict, VerdictReason } from './verdict.ts'

/** How a first failure is confirmed. `seed` is "Retry first": the location that failed first re-tests. */
export type ConfirmationMode = 'seed' | 'fast' | 'hedged'
export type MonitorStatus = 'pending' | 'up' | 'slow' | 'suspected' | 'partial' | 'down' | 'unconfirmed'

/**
 * The monitor's settings that evaluation uses. `period_s` is the interval, and `vantages` the number of
 * locations.
 */
export type MonitorRules = {
  period_s: number
  timeout_s: number
  slow_s: number
  retest_wait_s: number
  hard_confirm_s: number
  open_period_s: number
  vantages: number
  quorum: number
  mode: ConfirmationMode
  /** If set, a requested test may be refused (core/monitors/quotas/budget.ts). */
  daily_budget?: number | null
  /** Set if follow-up tests are on (common/follow-up.ts). */
  overdue_s?: number | null
}

/** One probe that tests the monitor, with its recent tests. */
export type LocationEvidence<Test = TestFact> = {
  probe_id: string
  region: string
  domain: FailureDomain
  /** The probe is currently assigned to the monitor. Otherwise it is a substitute for an offline one. */
  planned: boolean
  /** The probe's link has been silent for more than a minute, or it can run no test. */
  lost: boolean
  assigned_ms: number
  /** Newest first: every test since the confirmation or incident began, and always the newest one. */
  tests: Test[]
  /** Tests that the probe reported as still running after the latency threshold. */
  overdue: { test_id: string; started_ms: number }[]
  /** The start of its newest test that is still running, and that the server defers. */
  deferred_ms?: number
  /** When its most recent scheduled test was due. */
  slot_started_ms: number | null
  /** When the probe last reconnected, or null if unknown. */
  connected_ms: number | null
  /** It has just reconnected without having been offline, as behind a proxy that limits connections. */
  only_reconnected?: true
  passed_ms: number | null
  address_since_ms: number | null
  /** As in verdict.ts. */
  joined_ms: number | null
  /** It has not joined, and has failed while another location passed (fleet/trials.ts). */
  is_refused?: true
  rejected_by?: number
  monitors_held: number
}

/** A location whose tests have their verdicts. */
export type VotingLocation = LocationEvidence<TestWithVerdict>

/** The recent tests of all of a monitor's locations, and the probes that could replace them. */
export type Evidence<Test = TestFact> = {
  locations: LocationEvidence<Test>[]
  /** Healthy, connected probes that are not assigned to this monitor. */
  pool: { probe_id: string; domain: FailureDomain }[]
  /** Since when a coordinator has been continuously available to receive results. */
  observing_since_ms: number
  /** The start of the oldest unsettled failing test whose result was delayed, or null. */
  late_since_ms: number | null
  without_references?: boolean
  /** A responder replies to the tests, and only to the return domains that it was given. */
  has_responder?: boolean
  /** The service checks of its mail system that are down. Loaded only if a relayed test has timed out. */
  service_failures?: ServiceFailure[]
}

/** The newest test of a service check, whose outage began at `since_ms`. */
export type ServiceFailure = MxAnswer & { since_ms: number; started_ms: number }

/**
 * Everything an evaluation reads besides the monitor's state, at one point in time. The search for past
 * outages replays earlier moments.
 */
export type Moment = { rules: MonitorRules; evidence: Evidence<TestWithVerdict>; nowMs: number }

/** A suspected outage, while the locations are asked to vote on it. */
export type Confirmation = {
  first_test_id: string
  first_probe_id: string
  /** The start of the first failing test. Only tests started since then vote. */
  since_ms: number
  deadline_ms: number
  /** By probe, when a confirmation test was last requested. */
  asked: Record<string, number>
  /** By offline probe, the probe from the pool that votes in its place. */
  substitutes: Record<string, string>
}

export type OpenIncident = {
  kind: 'down' | 'unconfirmed'
  since_ms: number
  opened_ms: number
  /** When unscheduled tests were last requested. */
  asked_ms: number
  /** For an unconfirmed incident: whether it is corroborated (corroboration.ts). */
  witnessed?: boolean
}

/**
 * What evaluation remembers about a monitor. It is stored as JSON, so the fields keep these names:
 * `decision` is the status, `suspicion` the open confirmation, and `hedge` an early confirmation.
 */
export type MonitorState = {
  decision: MonitorStatus
  reason: EvaluationReason
  decision_since_ms: number
  /** A test has passed, so we may send mail to the target and raise alerts. */
  watched: boolean
  suspicion: Confirmation | null
  incident: OpenIncident | null
  /** Set during early confirmation: which probes were asked about an overdue message, and when. */
  hedge: { asked: Record<string, number> } | null
  /** By probe: tests that started up to this time have been evaluated, and start no new confirmation. */
  settled: Record<string, number>
  /** The same for all locations. Set on a manual resolution, and when a past outage is reported. */
  settled_all_ms: number
  /**
   * By probe, the locations that the target rejects by policy (blocked.ts): since when, and the newest
   * rejected test. `passed_elsewhere`: another location has passed since, so the rejection is specific to
   * this probe.
   */
  blocked: Record<string, { since_ms: number; test_id: string; passed_elsewhere?: true }>
  /** By probe, the failed login that it was asked to retry after another location's success (logins.ts). */
  login_retries?: Record<string, LoginRetry>
  /** How many assigned locations do not work, if any. Open dashboards are told when this changes. */
  absent?: number
  /** The connected probes that leave it without a quorum, for the operator's fault (presence.ts). */
  unusable?: string[]
  /** The connected probes without usable results, whether or not it has a quorum (presence.ts). */
  stalled?: string[]
  /** Set when failures have arrived late and more may follow (past-outage.ts). */
  late: DelayedResults | null
  /** The root key was replaced by this one, and no test has passed since. */
  awaited_root_key?: AwaitedRootKey
  /** The run of failures that is not over or not decided, and the end of those that are (failure-runs.ts). */
  failing?: FollowedRun
  failures_noted_ms?: number
  /** By probe, the start of its last failure that was its own (own-failures.ts). */
  own_failures?: Record<string, number>
}

/** `test_id`: of its first failure. `counts`: it lowers uptime. */
export type FollowedRun = FailureRun & {
  test_id: string
  /** By probe, the starts of its first and its last failure. */
  starts: Record<string, number[]>
  /** `until_ms` without the time that its pass took. */
  due_ms: number
  counts: boolean
  is_stored: boolean
}

export type AwaitedRootKey = { key: string; since_ms: number }

export type DelayedResults = {
  seen_ms: number
  /**
   * `settled` as it was at `seen_ms`. Later reports and confirmations do not settle earlier failures, which
   * may still add up to an outage with results that have yet to arrive.
   */
  settled: MonitorState['settled']
  settled_all_ms: number
  /** The past outages reported since `seen_ms`. Any failure during one belongs to it, from any location. */
  told: { since_ms: number; ended_ms: number }[]
}

export type EvaluationReason =
  | 'no_return_yet'
  | 'root_key_replaced'
  | 'first_return'
  | 'all_well'
  | 'mail_is_slow'
  | 'tests_deferred'
  | 'test_failed'
  | 'votes_missing'
  | 'hard_failure_held'
  | 'quorum_fails'
  | 'some_vantages_pass'
  | 'nothing_fails'
  | 'votes_stayed_out'
  | 'no_fresh_results'
  | 'tests_say_nothing'
  | 'too_few_witnesses'
  | 'over_before_heard'
  | 'recovered'
  | 'resolved_by_hand'
  | 'paused'
  | 'resumed'

/** One location's vote as it is shown in the incident, in its events and on the dashboard. */
export type VoteView = {
  probe_id: string
  region: string
  vote: Vote
  reason: VerdictReason | 'retest_awaited' | 'no_test_yet'
  outcome: Outcome | null
  test_id: string | null
  /** The failure counts and was seen twice, and no further location can confirm it (corroboration.ts). */
  final?: true
}

export type RecordedVote = Pick<VoteView, 'probe_id' | 'region' | 'vote' | 'reason' | 'outcome'> & {
  /** From 1. Probes with the same number count as one location. */
  location: number
  offline: boolean
  /** Its failure started the confirmation. */
  first: boolean
  /** It was failing before the confirmation began. */
  failed_before: boolean
  /** When its first failed test or attempt of the outage started. */
  failing_since_ms: number | null
  /** When its first failed test of the confirmation ended, its failed re-test, and the test that votes. */
  failed_ms: number | null
  retest_failed_ms: number | null
  tested_ms: number | null
}

/** How the locations voted, as an incident keeps it. The figures count independent locations. */
export type QuorumRecord = {
  needed: number
  locations: number
  failing: number
  passing: number
  votes: RecordedVote[]
}

/** What an evaluation asks its caller to do, such as requesting a test or opening an incident. */
export type EvaluationEffect =
  | { kind: 'ask'; probe_id: string; cause: 'confirm' | 'open'; retry_login?: true }
  | {
      kind: 'open_incident'
      incident_kind: 'down' | 'unconfirmed'
      since_ms: number
      last_good_ms: number | null
      /** Set if the outage began before an earlier incident was closed. */
      first_fail_ms?: number
      /** For an unconfirmed incident: whether it is corroborated (corroboration.ts). */
      witnessed: boolean
      votes: VoteView[]
      quorum?: QuorumRecord
    }
  /**
   * An open unconfirmed incident has become corroborated, or no longer is. `since_ms` is the start of the
   * outage, if the incident was already open only because there were too few locations.
   */
  | { kind: 'corroborate_incident'; witnessed: boolean; votes: VoteView[]; since_ms?: number }
  /** An unconfirmed incident is confirmed by a quorum. */
  | {
      kind: 'confirm_incident'
      since_ms: number
      last_good_ms: number | null
      first_fail_ms?: number
      votes: VoteView[]
      quorum?: QuorumRecord
    }
  /** A past outage, opened and resolved together. */
  | {
      kind: 'past_incident'
      since_ms: number
      last_good_ms: number | null
      /**
       * The outage ended between the starts of these two tests. If no pass is known, `first_pass_ms` is null
       * and `ended_ms` is now.
       */
      last_fail_ms: number
      first_pass_ms: number | null
      ended_ms: number
      /** When the first of the passes since `first_pass_ms` was over. */
      back_ms?: number
      votes: VoteView[]
      quorum?: QuorumRecord
    }
  | { kind: 'resolve_incident'; votes: VoteView[] }
  /** The target rejects this location by policy, until a test passes or the location is unassigned. */
  | { kind: 'sender_blocked'; probe_id: string; test_id: string }
  | { kind: 'block_ended'; probe_id: string }

export type Evaluation = {
  state: MonitorState
  effects: EvaluationEffect[]
  /** When to evaluate again if no result arrives first, or null for never. */
  wake_ms: number | null
  votes: VoteView[]
}

/** The failed test for which a location was last asked to log in again, and when. */
export type LoginRetry = { test_id: string; asked_ms: number }
