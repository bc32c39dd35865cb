/** What a judgement reads and what it returns: plain data, times in UTC ms. */
import type { Outcome } from '../../../common/wire/results.ts'
import type { FailureDomain } from './failure-domain.ts'
import type { Vote } from './quorum.ts'
import type { TestFact, VerdictReason, WeighedTest } from './verdict.ts'

export type Mode = 'seed' | 'fast' | 'hedged'
export type MonitorStatus = 'pending' | 'up' | 'slow' | 'suspected' | 'partial' | 'down' | 'unconfirmed'

/** The monitor's settings, as far as they matter here. */
export type MonitorRules = {
  period_s: number
  timeout_s: number
  slow_s: number
  retest_wait_s: number
  hard_confirm_s: number
  open_period_s: number
  vantages: number
  quorum: number
  mode: Mode
  /** Set if follow-up tests are on (common/follow-up.ts). */
  overdue_s?: number | null
}

export type LocationEvidence<Test = TestFact> = {
  probe_id: string
  region: string
  domain: FailureDomain
  /** Holds an assignment of the monitor now; otherwise it stands in for a vantage that is lost. */
  planned: boolean
  /** The link has been silent for more than a minute. */
  lost: boolean
  assigned_ms: number
  /** Newest first: every test since the suspicion or incident began, and in any case the newest. */
  tests: Test[]
  /** Tests that had been out longer than the slow mark when they were reported. */
  overdue: { test_id: string; started_ms: number }[]
  /** The start of its last planned slot before now. */
  slot_started_ms: number | null
  /** When its probe last reconnected; null: not known. */
  connected_ms: number | null
  passed_ms: number | null
  address_since_ms: number | null
  /** The responder is not known to answer its return domain. */
  unanswered?: true
  contradicted: number
  rejected_by?: number
  monitors_held: number
}

/** With a verdict on each of its tests (counting.ts). */
export type Location = LocationEvidence<WeighedTest>

export type Evidence<Test = TestFact> = {
  vantages: LocationEvidence<Test>[]
  /** Healthy, connected probes that are not vantages of this monitor. */
  pool: { probe_id: string; domain: FailureDomain }[]
  /** Since when a coordinator has been there without a break to receive results. */
  observing_since_ms: number
  /** The start of the oldest failing test that was reported late and is not settled; null: there is none. */
  late_since_ms: number | null
  /**
   * When the customer was told that mail is gone, was gone or is back, newest first, as far back as
   * flapping.ts counts.
   */
  told_ms: number[]
  /** The customer has been told of the open incident, or is about to be: its page is written. */
  incident_told: boolean
  /** No reference mail system is configured. */
  without_references?: boolean
}

/** All that a judgement reads besides the monitor's state. Past outages are looked for at earlier moments. */
export type Moment = { rules: MonitorRules; evidence: Evidence<WeighedTest>; nowMs: number }

export type Confirmation = {
  first_test_id: string
  first_probe_id: string
  /** The start of the first failing test: only tests sent since then vote. */
  since_ms: number
  deadline_ms: number
  /** When each vantage was last asked for a confirmation. */
  asked: Record<string, number>
  /** The pool's probe that votes in place of a lost vantage. */
  substitutes: Record<string, string>
}

export type OpenIncident = {
  kind: 'down' | 'unconfirmed'
  since_ms: number
  opened_ms: number
  /** When the vantages were last asked for a test out of turn. */
  asked_ms: number
  /** One of a series (flapping.ts): the incident ends when mail has returned steadily. */
  flapping: boolean
  /** Since when the votes have said without a break that mail is back; null: they do not say so. */
  well_since_ms: number | null
  /** Of an unconfirmed incident: a quorum of witnesses saw mail fail, proven or not, and none saw it pass. */
  witnessed?: boolean
}

export type MonitorState = {
  decision: MonitorStatus
  reason: EvaluationReason
  decision_since_ms: number
  /** A verified return has been seen, so we may send mail there and page somebody. */
  watched: boolean
  suspicion: Confirmation | null
  incident: OpenIncident | null
  /** Mode `hedged`: a vantage's mail is overdue; who was asked because of it, and when. */
  hedge: { asked: Record<string, number> } | null
  /** By probe: tests that started up to here have been judged, and open no new suspicion. */
  settled: Record<string, number>
  /** The same for all vantages. Set when a person ends an incident, and when a past outage is reported. */
  settled_all_ms: number
  /**
   * The vantages whose address the target refuses by policy (blocked.ts), by probe: since when, and the
   * newest such test. `passed_elsewhere`: another location has passed since, so the rejection is about us.
   */
  blocked: Record<string, { since_ms: number; test_id: string; passed_elsewhere?: true }>
  /** By probe, the failed login that it was asked to repeat after another location's success (logins.ts). */
  login_retries?: Record<string, LoginRetry>
  /** Failures were reported late (past-outage.ts), and more may follow. */
  late: LateNews | null
}

export type LateNews = {
  seen_ms: number
  /**
   * `settled` as it was then. What has been reported or answered since does not settle earlier failures: with
   * others that are heard of later they may be an outage.
   */
  settled: MonitorState['settled']
  settled_all_ms: number
  /** The past outages reported since then. Whatever failed during one belongs to it, whoever reports it. */
  told: { since_ms: number; ended_ms: number }[]
}

export type EvaluationReason =
  | 'no_return_yet'
  | 'first_return'
  | 'all_well'
  | 'mail_is_slow'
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
  | 'flapping'
  | 'recovered'
  | 'resolved_by_hand'
  | 'paused'
  | 'resumed'

/** One vantage's vote as it is shown: in the incident, in its events and on the dashboard. */
export type VoteView = {
  probe_id: string
  region: string
  vote: Vote
  reason: VerdictReason | 'retest_awaited' | 'no_test_yet'
  outcome: Outcome | null
  test_id: string | null
  /** A failure that counts, was seen twice, and that no further location can confirm (corroboration.ts). */
  final?: true
}

export type Effect =
  | { kind: 'ask'; probe_id: string; cause: 'confirm' | 'open'; retry_login?: true }
  | {
      kind: 'open_incident'
      incident_kind: 'down' | 'unconfirmed'
      since_ms: number
      last_good_ms: number | null
      flapping: boolean
      /**
       * Of an unconfirmed incident: as many witnesses as the quorum needs saw mail fail, and none saw it
       * pass.
       */
      witnessed: boolean
      votes: VoteView[]
    }
  /**
   * An open unconfirmed incident has become witnessed, or no longer is. `since_ms`: the start of the outage,
   * where the incident was open before that only for lack of locations.
   */
  | { kind: 'witness_incident'; witnessed: boolean; votes: VoteView[]; since_ms?: number }
  /** An unconfirmed incident is confirmed by a quorum. */
  | {
      kind: 'confirm_incident'
      since_ms: number
      last_good_ms: number | null
      flapping: boolean
      votes: VoteView[]
    }
  /** The open incident is no longer one of a series, and the customer has not been told of it yet. */
  | { kind: 'series_over' }
  /**
   * A past outage: opened and resolved at once. `withheld`: the hour has had its notices, so this one wakes
   * nobody.
   */
  | {
      kind: 'past_incident'
      since_ms: number
      last_good_ms: number | null
      /**
       * The starts of the tests between which it ended. Where no pass is known, `first_pass_ms` is null: it
       * had ended by now.
       */
      last_fail_ms: number
      first_pass_ms: number | null
      ended_ms: number
      withheld: boolean
      votes: VoteView[]
    }
  /** `well_since_ms`: since when mail returns, by the votes; null: nobody knew that it was gone. */
  | { kind: 'resolve_incident'; well_since_ms: number | null; votes: VoteView[] }
  /**
   * The target refuses this vantage's address by policy. That ends when a mail passes, or nobody tests from
   * there any more.
   */
  | { kind: 'sender_blocked'; probe_id: string; test_id: string }
  | { kind: 'block_ended'; probe_id: string }

export type Evaluation = {
  state: MonitorState
  effects: Effect[]
  /** When to judge again if nothing happens first; null: not at all. */
  wake_ms: number | null
  votes: VoteView[]
}

/** The failed test for which a location was last asked to log in again, and when. */
export type LoginRetry = { test_id: string; asked_ms: number }
