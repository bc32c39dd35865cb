/** The input of the alerting engine, as plain data. Times are UTC ms. */
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import type { Mention } from '../access/mentions.ts'
import type { MonitorStatus, VoteView } from '../evaluation/evidence.ts'
import type { Outage } from '../history/outage.ts'
import type { Cause } from '../incidents/cause.ts'
import type { Delay } from '../incidents/delay.ts'
import type { Maintenance, MaintenanceWindow } from '../monitors/maintenance.ts'
import type { DrillAlert, Ending, NotificationKind, WarningAlert } from '../notifications/alert.ts'
import type { Brief } from '../notifications/brief.ts'
import type { ChannelKind } from '../notifications/channels.ts'
import type { EscalationPolicy, StepCursor, TakenStep } from './escalation.ts'
import type { Groupable } from './groups.ts'
import type { OnCallSchedule } from './on-call/shifts.ts'

export type Policy = EscalationPolicy & { id: string; remind_after_s: number | null }

/**
 * An address on a channel. `recipient`: the contact method's id, or `operator`. Equal addresses are the same
 * destination.
 */
export type Destination = {
  recipient: string
  contact_method_id: string | null
  channel: ChannelKind
  address: string
  /** A phone that only takes calls, while nothing else reaches its owner. */
  is_last_resort?: boolean
}
export type Method = Destination & { contact_id: string; contact_name: string; is_disabled: boolean }
export type Contact = { id: string; name: string; methods: Method[] }

/** An entry of the notification log: what one message told one destination about one subject. */
export type NotificationEntry = Destination & {
  message_id: string
  kind: NotificationKind
  /** `failed` includes a message that was accepted and then reported as not delivered. */
  state: 'pending' | 'sending' | 'sent' | 'failed' | 'cancelled'
  /** An attempt may have been delivered, regardless of `state`. */
  in_doubt: boolean
  is_update: boolean
  written_ms: number
  /** If that was before `written_ms` (first-due.ts). */
  first_due_ms?: number | null
  sent_ms: number | null
  /** It is pending, and is held or waits for a retry. */
  is_stuck?: boolean
  /** For display only. */
  error: string | null
}

/** Since when and why the alerts about a subject have not reached their recipients (unreached.ts). */
export type Unreached = {
  since_ms: number
  reason: string
  brief?: Brief | null
  is_nobody: boolean
  /** Whose names and errors `reason` and `brief` have. */
  mentions?: Mention[] | null
}

/** What a flapping outage takes over from the one before it (series.ts). */
export type FlappingSeries = Pick<EscalationProgress, 'last' | 'asked'> & {
  /** If no step has been taken: the time from which the first step's delay counts. */
  since_ms?: number
  /** The addresses that were alerted to an acknowledged outage. They do not wait for their step. */
  alerted?: string[]
}

/** `window_id` is missing while tests catch up after a window, and `until` if the window has no end. */
export type ShownMaintenance = { window_id?: string; until?: string }

/** The engine's state for one subject and owner. It is stored as JSON, and starts empty. */
export type EscalationProgress = {
  last?: TakenStep | undefined
  /** Derived from `last` and the policy, and stored for display. */
  next?: StepCursor | undefined
  /** "Alert the next person" has made this step due. */
  hastened?: Pick<StepCursor, 'step' | 'round'> | undefined
  /** By address, when a step last targeted it, or 0 if it became due between steps. */
  asked?: Record<string, number>
  /** Set when a hold ends. The first step's delay counts from this time. */
  from_ms?: number
  /** The hold that was logged last. */
  logged_hold?: ({ kind: 'maintenance' } & ShownMaintenance) | { kind: 'mass_outage' } | undefined
  /** The incident status for which the operator's alert and the mass-outage hold have been handled. */
  screened?: 'down' | 'unconfirmed'
  /** Set if the outage ended before anybody could be alerted. */
  past?: 'waiting' | 'due' | 'due_to_webhooks' | 'dropped'
  /** The incident of the same mail system whose escalation this one follows. */
  joined?: string | undefined
  series?: FlappingSeries
  /** The log says that the recovery notification waits because of flapping. */
  recovery_waits?: true
  /** If mail was still delayed at the recovery: when that was found to be over. */
  delay_over_ms?: number
  lacks_policy?: boolean | undefined
  /** The time of the last edit. Deliveries that failed before it are retried at once. */
  edited_ms?: number
  /** The subject did not fit into the run that followed an edit. */
  missed_edit?: true | undefined
  alerted_ms?: number | undefined
  unreached?: Unreached | undefined
}

export type Acknowledger = {
  /** For display only. */
  by: string
  /** The contact or key whose name that is. */
  by_id?: string | undefined
  /** The contact who acknowledged, if that is known. */
  contact_id: string | null
  is_unnamed_key?: boolean
}
export type Acknowledgement = Acknowledger & { at_ms: number }

/** What the engine knows about an incident. */
export type AlertedIncident = {
  status: 'down' | 'unconfirmed'
  code: string
  cause: Cause
  votes: VoteView[]
  monitor_kind: Kind
  flapping: boolean
  /** Absent while it is unconfirmed. */
  outage?: Outage
  down_ms: number | null
  /** While unconfirmed: since when a quorum of locations has been failing. */
  corroborated_ms: number | null
  /** While unconfirmed: the operator's acknowledgement. */
  put_off: Pick<Acknowledgement, 'at_ms' | 'by'> | null
  /** The monitor's status now. Null if it is paused or deleted. */
  monitor_status: MonitorStatus | null
}

/**
 * What people are alerted about: an incident, an escalating warning or a drill. It has the escalation of one
 * owner, which is the customer or the operator's on-call team.
 */
export type AlertSubject = Groupable & {
  customer: { id: string; name: string }
  monitor_name: string
  /** Its mail domain, or else its host. */
  domain?: string | null
  mail_system_name: string | null
  since_ms: number
  opened_ms: number
  /** False if the subject is still open but the tests do not currently show the problem. */
  is_failing: boolean
  /** `recovered_ms`: when it recovered. `votes`: the votes that ended it. */
  end: { at_ms: number; recovered_ms: number; by: Ending; votes: VoteView[]; delay?: Delay | null } | null
  acknowledged: Acknowledgement | null
  policy: Policy | null
  /** A policy of the operator's team applies too. */
  has_team: boolean
  /** When the customer's latest early tests will have been evaluated. */
  early_tests_ms?: number | null
  windows: readonly MaintenanceWindow[]
  /** `ended_ms`: the end of the last window, if it was recent. */
  maintenance: { current: Maintenance | null; ended_ms: number | null }
  /** How long tests need after maintenance to show the current state. */
  grace_ms: number
  /** The engine has not processed it before. */
  is_new: boolean
  /** Its owner has edited policies, contacts, schedules or monitors since the last run. */
  is_edited: boolean
  progress: EscalationProgress
  log: NotificationEntry[]
  drill?: DrillFacts
} & (
    | { incident: AlertedIncident; warning: null }
    | { incident: null; warning: WarningAlert }
    | { incident: null; warning: null; drill: DrillFacts }
  )

type DrillFacts = { alert: DrillAlert; ends_ms: number }

export type IncidentSubject = AlertSubject & { incident: AlertedIncident }

/**
 * The input of one run of the engine: some subjects of one customer or of the on-call team, always in whole
 * groups.
 */
export type RunInput = {
  now_ms: number
  is_team: boolean
  subjects: AlertSubject[]
  contacts: ReadonlyMap<string, Contact>
  schedules: ReadonlyMap<string, OnCallSchedule>
  /** The hold that applies now. With `customer_id`, it is for that customer only. */
  mass_outage: { until_ms: number; failing: number; watched: number; customer_id?: string | undefined } | null
  /** The whole of the last mass outage ended within its hold. */
  has_mass_outage_passed?: boolean
  /** For unconfirmed incidents. The operator counts as reachable until `reachable_until_ms`. */
  operator: { wait_ms: number; reachable_until_ms: number; unevaluated_systems: number }
}
