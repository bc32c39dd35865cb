/**
 * The resources of the HTTP API as the dashboard reads them. Times are UTC in ISO 8601; `_s` means seconds,
 * `_ms` milliseconds.
 */

import type { Outcome, Progress } from '../../../common/wire/results.ts'
import type { Node } from '../../contract/expectation.ts'
import type { GapReason } from '../../core/gaps.ts'
import type { Decision } from '../../core/judgement/evidence.ts'
import type { Verdict as VerdictWord } from '../../core/judgement/verdict.ts'
import type { Interval, LegsState } from '../../core/legs.ts'
import type { WeeklySchedule } from '../../core/maintenance.ts'
import type { Standing } from '../../core/monitor-standing.ts'
import type { Figures } from '../../core/percentiles.ts'
import type { Lack } from '../../core/promise/lacks.ts'
import type { ReadinessItem, Status as ReadinessStatus, Testable } from '../../core/readiness/item.ts'
import type { KeyScope } from '../../core/roles.ts'
import type { Place } from '../../core/sms/diagnosis.ts'

export type {
  Decision,
  Figures,
  Interval,
  Lack,
  Outcome,
  Place,
  ReadinessItem,
  ReadinessStatus,
  Testable,
  VerdictWord,
}

export type Me = { key_id: string; name: string; scope: KeyScope; customer_id: string | null }
/** The answer of /session. */
export type Entrance = { me: Me | null; public_url: string; phones_ring: boolean }

export type Verdict = {
  probe_id: string
  probe_name: string
  region: string
  verdict: VerdictWord
  at: string | null
  reason: string | null
  rtt_ms: number | null
}

/** Not an outage, but something that somebody should look into. */
export type MonitorNotice = {
  kind: string
  /** An older coordinator does not say. */
  urgency?: 'normal' | 'high' | 'highest'
  probe_id: string
  region: string
  since: string
  text: string
}

export type MonitorCertificate = {
  host: string
  port: number
  subject: string
  issuer: string
  valid_from: string
  valid_until: string
  /** Why clients refuse it, as the end of a sentence; null: they take it. */
  problem: string | null
}

type Limit = { warn?: number; fail?: number }
/** What each kind of monitor knows of it is in common/wire/assignment.ts. */
export type MonitorTarget = {
  address?: string
  host?: string | null
  port?: number | null
  tls?: string
  verify_tls?: boolean
  auth?: { user: string }
  folder?: string
  messages?: Limit
  oldest_s?: Limit
  quota_percent?: Limit
  mailbox?: Pick<MonitorTarget, 'tls' | 'verify_tls' | 'auth' | 'folder'> & {
    protocol: 'imap' | 'pop3'
    host: string
    port: number
  }
}

/** A route to the target: one mail server over one address family. */
export type MonitorRoute = {
  mx: string
  family: 'ipv4' | 'ipv6'
  standing: 'ok' | 'failing' | 'unknown'
  failing_since: string | null
  tested_at: string
  passed_at: string | null
  outcome: Outcome | null
  words: string | null
}

export type Monitor = {
  id: string
  customer_id: string
  customer_name: string
  name: string
  kind: 'roundtrip' | 'mailbox' | 'smtp' | 'imap' | 'pop3'
  target: MonitorTarget
  period_s: number
  timeout_s: number
  slow_s: number
  retest_wait_s: number
  hard_confirm_s: number
  open_period_s: number
  vantages: number
  quorum: number
  mode: 'seed' | 'fast' | 'hedged'
  accept_echo: boolean
  /** null: nobody is paged when the monitor is down. */
  escalation_policy_id: string | null
  /** An older coordinator knows no mail systems. */
  mail_system_id?: string | null
  mail_system_name?: string | null
  created_at: string
  decision: Decision
  decision_reason: string | null
  decision_since: string | null
  incident_id: string | null
  /** `ends_at` null: without end. */
  maintenance: { id: string; ends_at: string | null } | null
  pause?: { since: string; until: string | null; by: string } | null
  /** Mail is back, and the open incident closes at `closes_at` if it stays back. */
  recovery: { since: string; closes_at: string } | null
  verdicts: Verdict[]
  notices: MonitorNotice[]
  /** Empty if there is only one. */
  routes: MonitorRoute[]
  certificates: MonitorCertificate[]
  detection_bound_s: number
  /** null: nothing can be promised at this moment. */
  detection_bound_now_s: number | null
  /** What a promise lacks. */
  detection_bound_lacks: Lack[]
}

/** How many monitors have each standing: the worst first, without standings that no monitor has. */
export type Counts = {
  monitors: number
  standings: {
    standing: Standing
    monitors: number
    /** Since when the first of them has this standing; null if they are up. */
    since: string | null
    flapping: number
  }[]
}

export type Stage = { name: string; ms: number }

export type ResultDetail = {
  server_words?: string | null
  stage?: string | null
  mx?: string | null
  address?: string | null
  dsn_status?: string | null
  dsn_words?: string | null
  mailbox_wait_ms?: number
  reason?: string | null
}

export type Result = {
  id: string
  monitor_id: string
  probe_id: string
  region: string
  cause: string | null
  attempt: number
  slot_at: string | null
  started_at: string
  sent_at: string | null
  returned_at: string | null
  outcome: Outcome
  rtt_ms: number | null
  stages: Stage[] | null
  stamp_at: string | null
  clock_offset_ms: number | null
  late_returned_at: string | null
  place: Place | null
  detail: ResultDetail | null
}

export type TestUnderWay = Progress & { region: string }

export type IncidentVantage = {
  probe_id: string
  region: string
  verdict: VerdictWord
  outcome: Outcome | null
}

/** It began between two tests and ended between two others. null: not known, or not yet. */
export type Outage = {
  earliest_start_at: string | null
  latest_start_at: string
  earliest_end_at: string | null
  latest_end_at: string | null
}

export type Incident = {
  id: string
  customer_id: string
  monitor_id: string
  monitor_name: string
  monitor_kind?: Monitor['kind']
  code: string
  kind: 'down' | 'unconfirmed'
  since_at: string
  outage: Outage | null
  opened_at: string
  flapping: boolean
  acknowledged_at: string | null
  acknowledged_by: string | null
  resolved_at: string | null
  cause: { outcome: Outcome | null; place: Place | null; text: string } | null
  vantages: IncidentVantage[]
  /** Nobody could confirm the outage, but no test passed either. */
  every_test_failed: boolean
}

export type IncidentEvent = { id: string; at: string; type: string; detail: unknown }

export type Page = {
  id: string
  customer_id: string | null
  incident_id: string | null
  kind: string
  step: number | null
  round: number | null
  address: string
  text: string
  state: 'pending' | 'sending' | 'accepted' | 'failed' | 'cancelled'
  due_at: string
  accepted_at: string | null
  gateway: string | null
  attempts: number
  last_error: string | null
}

export type Probe = {
  id: string
  name: string
  region: string
  asn: number | null
  provider: string | null
  return_address: string | null
  state: 'pending' | 'connected' | 'lost' | 'retired'
  health: Record<string, unknown> | null
  clock_offset_ms: number | null
  fails_widely: boolean
  last_seen_at: string | null
  version: string | null
  /** Only in the answer that makes it. */
  enrolment_token?: string | null
}

export type LegsOfTest = {
  result_id: string
  probe_id: string
  region: string
  sent_at: string
  outbound_ms: Interval | null
  return_ms: Interval | null
}

export type LegsReading = {
  monitor_id: string
  state: LegsState
  offset_ms: number | null
  error_ms: number | null
  error_assumed: boolean
  since: string | null
  step_ms: number | null
  runs: number
  notice: string | null
  data: LegsOfTest[]
}

export type MaintenanceWindow = {
  id: string
  name: string
  monitor_ids: string[] | null
  starts_at: string | null
  ends_at: string | null
  weekly: WeeklySchedule | null
  /** When it next applies, or applies now; null if it is over for good. */
  next: { starts_at: string; ends_at: string } | null
}

export type Availability = {
  from: string
  to: string
  availability_min: number | null
  availability_max: number | null
  outages: number
  observed_s: number
  pending_s: number
  maintenance_s: number
  paused_s: number
  unobserved_s: number
  unconfirmed_s: number
  /** The part of `unconfirmed_s` in which every test failed. */
  unconfirmed_failing_s: number
}

export type ResponderGuide = {
  system: string
  config: unknown
  /** An older coordinator has none. */
  install?: string | null
  files: { path: string; mode: Monitor['mode']; content: string }[]
  steps: string[]
}

export type Contact = {
  id: string
  customer_id: string
  name: string
  methods: { id: string; kind: string; address: string; notice?: string | null }[]
}

export type EscalationPolicy = {
  id: string
  name: string
  steps: { after_s: number; contact_ids: string[] }[]
  repeat: number
}

export type Readiness = { status: ReadinessStatus; items: ReadinessItem[] }

export type SmsTest = {
  id: string
  address: string
  state: 'sending' | 'accepted' | 'not_accepted' | 'unknown'
  attempts: { gateway: string; outcome: string; said: string | null }[]
  created_at: string
  arrived: boolean | null
}

export type List<T> = { data: T[]; next_cursor: string | null }

export type Customer = {
  id: string
  name: string
  service_level: string
  monitors: number
  monitors_paused: number
}

export type ServiceLevel = {
  id: string
  name: string
  vantages: number
  period_min_s: number
  mode: Monitor['mode']
  sms_per_day: number
  monitors_max: number | null
}

export type MailSystem = { id: string; name: string; monitors: Monitor[] }

export type ApiKey = {
  id: string
  name: string | null
  scope: KeyScope
  customer_id: string | null
  last_used_at: string | null
  revoked_at: string | null
  /** Only in the answer that makes it. */
  key?: string | null
}

export type AuditLine = Record<'id' | 'at' | 'actor' | 'action' | 'object', string> & {
  object_name: string | null
  detail: Record<string, unknown>
}

export type Gap = { from: string; to: string; reason: GapReason }

export type History = Figures & {
  from: string
  to: string
  step_s: number
  regions: (Figures & { region: string })[]
  steps: (Figures & { from: string })[]
  gaps: Gap[]
  untested: { from: string; to: string }[]
}

export type MonitorPreview = {
  detection_bound_s: number | null
  errors: { field: string; message: string }[]
  service_level: string
  period_min_s: number
  vantages_max: number
  modes: string[]
}

/** The answer of /forms.json. */
export type Forms = {
  requests: Record<string, Node>
  targets: Record<Monitor['kind'], { known: string[]; tls: string[] }>
}
