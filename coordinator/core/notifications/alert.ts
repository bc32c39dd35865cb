/** The contents of notifications as typed facts. The outbox stores them, and each channel renders them. */

import type { Links, Mention } from '../access/mentions.ts'
import type { Outage } from '../history/outage.ts'
import type { CauseFacts } from '../incidents/cause-facts.ts'
import type { Delay } from '../incidents/delay.ts'
import type { ShownDiagnosis } from '../incidents/shown-diagnosis.ts'
import type { Urgency } from '../monitors/certificates.ts'
import type { SystemFacts } from '../monitors/mail-system.ts'
import type { Absence } from '../operations/absence.ts'
import type { Problem } from '../operations/self-monitoring.ts'
import type { SmsOverage } from '../warnings/evidence.ts'
import type { DestinationFacts } from '../warnings/kinds/destination/failing.ts'
import type { ListedFacts } from '../warnings/kinds/probe/listed.ts'
import type { RejectedFacts } from '../warnings/kinds/probe/rejected.ts'
import type { CappedFacts } from '../warnings/kinds/probe/relay-capped.ts'
import type { WarningSource } from '../warnings/warning-text.ts'
import type { Brief } from './brief.ts'
import type { ReplyOutcome } from './sms/reply.ts'

/** `alert` is urgent enough to wake somebody up. */
export type Level = 'alert' | 'warning' | 'recovery' | 'info'

/** Set only in notifications to the operator or its team. In all others the customer is implied. */
type OfCustomer = { customer?: { id: string; name: string } }

/** The zone in which to write times, by default UTC, and the present. They are added on sending. */
export type Zoned = { time_zone?: string; now_ms?: number }

/** The monitor's mail domain, or else its host. */
type OfDomain = { domain?: string | null | undefined }

/** Set from the second escalation step on: the time since the first alert. */
export type Unacknowledged = { unacknowledged_ms?: number }

export type Agreement = {
  failing_regions: string[]
  passing_regions: string[]
  /** Includes those without a vote. */
  location_count: number
  /** The monitor has only one location, so texts do not name it. */
  has_one_location?: true
}

export type NotificationFacts = OfCustomer &
  OfDomain &
  Agreement &
  Unacknowledged &
  Zoned & {
    monitor_name: string
    /** Null or absent: the monitor belongs to no mail system. */
    system?: SystemFacts | null
    /** Absent for a round-trip monitor. */
    is_service?: boolean
    code: string
    cause: string
    /** Absent if only the sentence is known, here and in the other alerts. */
    brief?: Brief | undefined
    diagnosis?: ShownDiagnosis
    /** The start of the first failed test. */
    since_ms: number
    /** Absent if the incident is unconfirmed. */
    outage?: Outage
    /** At the end of an unconfirmed incident: some locations still fail. */
    is_partial?: true
    flapping: boolean
    /** While flapping: the earliest time of the recovery notification, even if tests pass from now on. */
    up_from_ms?: number
    /** In a recovery, if mail was late rather than lost. */
    delay?: Delay
  }

/** Reasons for closing an incident without knowing whether mail works again. */
export const closings = {
  resolved_by_hand: 'closed manually',
  monitor_deleted: 'no longer monitored',
  monitor_paused: 'monitoring was paused',
  target_changed: 'the target was changed',
  root_key_replaced: 'the root key was replaced',
}

export type Ending = 'resolved' | keyof typeof closings
export const endings = ['resolved', ...Object.keys(closings)] as Ending[]

export type IncidentAlert = NotificationFacts &
  (
    | { type: 'down' | 'maybe_down' | 'unconfirmed' | 'diagnosis' }
    | { type: 'not_watched'; others: number }
    | { type: 'acknowledged' | 'reminder'; by: string; acknowledged_ms: number; by_id?: string | undefined }
    | { type: 'resolved' | 'confirmed_ok'; resolved_ms: number }
    | { type: 'closed'; resolved_ms: number; by: keyof typeof closings }
    | { type: 'past'; ended_ms: number }
  )

export type WarningSubject =
  { monitor_id: string } | { reporter_id: string } | { subject: 'probe' | 'destination' | 'installation' }

export type WarningAlert = OfCustomer & {
  type: 'warning' | 'warning_cleared'
  finding_id: string
  finding_kind: string
  /** Or the name of its other subject. */
  monitor_name: string
  urgency: Urgency
  text: string
  brief?: Brief | undefined
  /** What `text` was written from, if it names a time. */
  source?: WarningSource
  since_ms: number
  /** The warning escalates through the policy's steps, as urgently as an outage. */
  escalates?: true
  /** The message stands for `count` warnings. The first few are listed, beginning with this one. */
  summary?: { count: number; warnings: { id: string; kind: string; monitor_id: string; name: string }[] }
} & WarningSubject &
  Links &
  OfDomain &
  Unacknowledged

/**
 * `text` lists the first few names. `first` has them as an SMS writes them. Versions up to 0.6 did not
 * store it, and `text` cannot be split, because it groups equal names.
 */
export type Monitors = { count: number; text: string; first?: string[] }

/** One message about several monitors of a group. */
export type SummaryAlert = OfCustomer & {
  type: 'summary'
  of: 'down' | 'maybe_down' | 'acknowledged' | 'reminder' | 'resolved' | 'past'
  /** The name of the server, or else of the mail system or monitor. */
  place: string
  is_server: boolean
  /** The monitors that `of` applies to. Recoveries are in `up` and `closed` instead. */
  named: Monitors
  still_down: Monitors
  up: Monitors
  closed: Monitors
  /** `reason` and `code` are those of one of the incidents. */
  reason: string
  /** For a shorter wording of `reason`. Absent in a recovery. */
  reason_facts?: CauseFacts
  advice?: string | undefined
  code: string
  /** These two are of the incident that began first. */
  since_ms: number
  outage?: Outage
  by?: string
  /** All of `named` are flapping. */
  flapping?: true
  /** The delay of one of `up`, preferably one that goes on. */
  delay?: Delay
  /** Set if it is the same for all of `named`. */
  agreement?: Agreement
} & OfDomain &
  Unacknowledged

/** For the operator: the number of open incidents whose alerts missed a recipient, and the newest few. */
export type UnreachedAlert = {
  type: 'unreached' | 'unreached_over'
  count: number
  newest_ms: number
  /** A newly listed incident has reached nobody at all. */
  is_urgent: boolean
  incidents: ({ name: string; reason: string; brief?: Brief | null | undefined } & OfDomain)[]
  mentions?: Mention[]
}

/** The opening of a warning whose kind has its own keyword, with the warning's facts. */
export type KeywordAlert = { warning_id: string } & (
  | ({ type: 'destination_disabled' | 'destination_failing' } & Omit<DestinationFacts, 'contact_id'>)
  | ({ type: 'probe_rejected' } & RejectedFacts)
  | ({ type: 'probe_listed' } & ListedFacts)
  | ({ type: 'relay_capped' } & CappedFacts)
  | ({ type: 'sms_exceeded' } & Omit<SmsOverage, 'customer_id' | 'incident_id'>)
)

/** For the operator: a part of the installation has stopped working, or works again. */
export type FaultAlert = {
  type: 'fault' | 'fault_over'
  fault_id: string
  fault_kind: string
  name: string
  text: string
  brief?: Brief | undefined
  /** Without it, that of its kind applies. */
  advice?: string | undefined
  /** Set if it can be acknowledged. */
  code?: string
  /** For the end of a fault whose name does not identify it. */
  was?: Brief | undefined
  about_ids?: Links['about_ids']
  since_ms: number
}

/** Notifications that are about no incident. */
export type StandaloneAlert = WarningAlert | FaultAlert | KeywordAlert | UnreachedAlert

/** For the operator, about many monitors. `code` is that of the incident that triggered it. */
export type InstallationAlert = { code: string } & (
  | { type: 'fleet'; failing: number; watched: number; until_ms: number }
  | { type: 'fleet_over'; failing: number; since_ms: number }
  | { type: 'blind'; unjudged: number }
  | { type: 'blind_over'; since_ms: number; over_ms: number; unjudged: number }
)

/** Alerts about Mailscout itself. They bypass the outbox. */
export type SelfAlert =
  | { type: 'self_down'; host: string; problem: Problem; since_ms: number }
  | { type: 'self_up'; host: string; since_ms: number; until_ms: number }

/** For the operator: no coordinator ran. `untested`: how many of the active `monitors` no probe tested. */
export type AbsenceAlert = Absence & { type: 'absence'; monitors: number; untested: number }

/** A step of a drill. `name` is that of its monitor or policy. */
export type DrillAlert = { type: 'drill'; name: string; code: string } & Unacknowledged

/** Our answer to an SMS reply. */
export type ReplyAnswerAlert = {
  type: 'reply_answer'
  outcome: ReplyOutcome
  /** The one that got the reply. */
  gateway: string
  /** That of the message which the reply was about, or else the unknown one in the reply. */
  code: string | null
  /** `others`: how many more incidents were acknowledged. */
  about: ({ name: string; others: number } & OfDomain) | null
  /** The first few alerts that the number has still to acknowledge, and how many there are. */
  waiting: { code: string; name: string; is_drill: boolean }[]
  waiting_count: number
  /** The reply was about nothing but drills. */
  is_drill: boolean
  mentions?: Mention[]
}

/** The outbox stores these, so renaming a type or field, or requiring a new one, needs a migration. */
export type Alert = Zoned &
  Links &
  (
    | IncidentAlert
    | SummaryAlert
    | StandaloneAlert
    | InstallationAlert
    | SelfAlert
    | AbsenceAlert
    | DrillAlert
    | ReplyAnswerAlert
    | { type: 'test'; is_monthly?: true }
    /** An SMS of which only the words are known. Its `code` is apart, so that shortening cannot cut it. */
    | { type: 'text'; text: string; code?: string }
  )

/** The role of a notification in the outbox, which the API shows as its `kind`. */
export type NotificationKind =
  | 'down'
  | 'diagnosis'
  | 'acknowledged'
  | 'reminder'
  | 'resolved'
  | 'past'
  | 'unconfirmed'
  | 'unconfirmed_resolved'
  | 'fleet'
  | 'fleet_over'
  | 'blind'
  | 'blind_resolved'
  | 'absence'
  | 'test'
  | 'drill'
  | 'reply_answer'
  | StandaloneAlert['type']

/** No problem is behind these, so they take nothing from other notifications, and are soon given up. */
export const minorKinds: readonly NotificationKind[] = ['drill', 'reply_answer']
export const isMinor = ({ kind }: { kind?: NotificationKind }): boolean =>
  kind !== undefined && minorKinds.includes(kind)
