/** What the alerting engine (plan.ts) decides from. */
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import type { Ending, NotificationKind, WarningAlert } from '../alerts/alert.ts'
import type { ChannelKind } from '../alerts/channels.ts'
import type { VoteView } from '../evaluation/evidence.ts'
import type { Maintenance, MaintenanceWindow } from '../monitors/maintenance.ts'
import type { OnCallSchedule } from '../on-call/shifts.ts'
import type { EscalationPolicy, StepCursor, TakenStep } from './escalation.ts'
import type { Groupable } from './groups.ts'

export type Policy = EscalationPolicy & { id: string; remind_after_s: number | null }

/** `recipient`: the contact method's id, or `operator`. Equal addresses are the same destination. */
export type Destination = {
  recipient: string
  contact_method_id: string | null
  channel: ChannelKind
  address: string
}
export type Method = Destination & { contact_name: string; is_disabled: boolean }
export type Contact = { id: string; name: string; methods: Method[] }

/** One entry of the notification log: a message to a destination said this about a subject. */
export type Entry = Destination & {
  message_id: string
  kind: NotificationKind
  /** `failed` includes a message that was accepted and then reported as not delivered. */
  state: 'pending' | 'sending' | 'sent' | 'failed' | 'cancelled'
  /** An attempt may have arrived, whatever the state. */
  in_doubt: boolean
  is_update: boolean
  written_ms: number
  sent_ms: number | null
  error: string | null
}

export type Unreached = { since_ms: number; reason: string; is_nobody: boolean }

/** The engine's memory of one subject and owner. It is stored as JSON, and starts empty. */
export type Progress = {
  last?: TakenStep | undefined
  /** Follows from `last` and the policy. Stored for those who show it. */
  next?: StepCursor | undefined
  /** "Alert the next person" has made this step due. */
  hastened?: Pick<StepCursor, 'step' | 'round'> | undefined
  /** By address, when a step last named it; 0 if it became due between steps. */
  asked?: Record<string, number>
  /** Set after a hold: the first step's delay counts from then. */
  from_ms?: number
  /** The hold that was logged last. */
  hold?: string | undefined
  /** The status for which the operator and the mass-outage hold have seen it. */
  screened?: 'down' | 'unconfirmed'
  /** It was over before anybody could be alerted. */
  past?: 'waiting' | 'due' | 'dropped'
  /** The incident of the same mail system whose steps it follows. */
  joined?: string | undefined
  lacks_policy?: boolean | undefined
  /** Deliveries that failed before this edit are tried again at once. */
  edited_ms?: number
  /** The look that followed an edit had no room for it. */
  missed_edit?: true | undefined
  alerted_ms?: number | undefined
  unreached?: Unreached | undefined
}

export type Acknowledgement = { at_ms: number; by: string }

export type Incident = {
  status: 'down' | 'unconfirmed'
  code: string
  cause: string
  votes: VoteView[]
  monitor_kind: Kind
  flapping: boolean
  down_ms: number | null
  /** While unconfirmed: since when a quorum of locations has been failing. */
  witnessed_ms: number | null
  /** While unconfirmed: the operator's acknowledgement. */
  put_off: Acknowledgement | null
  /** Newest first, the monitor's notifications that count towards the flapping limit. */
  notices_ms: number[]
}

/** An incident or an escalating warning, as one owner's escalation sees it. */
export type Subject = Groupable & {
  customer: { id: string; name: string }
  monitor_name: string
  mail_system_name: string | null
  since_ms: number
  opened_ms: number
  /** False while the tests do not show the problem, although it is still open. */
  is_failing: boolean
  /** `well_ms`: since when it works again. `votes`: those that ended it. */
  end: { at_ms: number; well_ms: number; by: Ending; votes: VoteView[] } | null
  acknowledged: Acknowledgement | null
  policy: Policy | null
  /** A policy of the operator's team applies too. */
  has_team: boolean
  windows: readonly MaintenanceWindow[]
  /** `ended_ms`: when the last one ended, if that was recently. */
  maintenance: { current: Maintenance | null; ended_ms: number | null }
  /** How long after maintenance the tests need to show the new state. */
  grace_ms: number
  /** The engine has not looked at it before. */
  is_new: boolean
  /** Its owner has edited policies, contacts, schedules or monitors since the last look. */
  is_edited: boolean
  progress: Progress
  log: Entry[]
} & ({ incident: Incident; warning: null } | { incident: null; warning: WarningAlert })

export type IncidentSubject = Subject & { incident: Incident }

/** One look at some of an owner's subjects. It must include the whole group of each. */
export type Look = {
  now_ms: number
  is_team: boolean
  subjects: Subject[]
  contacts: ReadonlyMap<string, Contact>
  schedules: ReadonlyMap<string, OnCallSchedule>
  mass_outage: { until_ms: number; failing: number; watched: number } | null
  /** For unconfirmed incidents. `hears_until_ms`: an alert to the operator counts as arriving until then. */
  operator: { wait_ms: number; hears_until_ms: number; unjudged_systems: number }
}
