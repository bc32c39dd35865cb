/** A warning is a stored condition that needs attention but is not an outage. The API calls it a finding. */
import type { Situation, SubjectType } from './evidence.ts'
import type { Condition, LocalWarning } from './kind.ts'
import { kindOf, ownKindOf, type WarningKind } from './kinds.ts'

export const closeReasons = [
  'cleared',
  'unobserved',
  'monitor_paused',
  'monitor_deleted',
  'target_changed',
  'reporter_revoked',
  'probe_retired',
  'destination_changed',
  'destination_removed',
  'check_disabled',
] as const
export type CloseReason = (typeof closeReasons)[number]

export type Warning<S extends SubjectType = SubjectType> = Condition<object> & {
  id: string
  kind: WarningKind<S>
  /** While it waits for its kind's delay: when its condition was last seen. Null once it is open. */
  pending_seen_ms: number | null
  opened_ms: number
  /** Since then the evidence has shown neither the condition nor its end. */
  unobserved_since_ms: number | null
  /** Since then the condition has been over, but not yet for as long as its kind asks. */
  gone_ms: number | null
  /** It came back soon after it had cleared. */
  flapping: boolean
  closed_ms: number | null
  close_reason: CloseReason | null
  muted_ms: number | null
  muted_by: string | null
  muted_by_staff?: boolean
  /** The keys behind the two names. */
  muted_by_id?: string | null
  acknowledged_by_id?: string | null
  acknowledged_ms: number | null
  acknowledged_by: string | null
  /** It runs through the steps of a policy (core/alerting). */
  escalates: boolean
  /** The opening was sent, and the clearing was not yet. */
  notified: boolean
}

/** A closed warning keeps the text that it had when it closed. */
export const situationOf = ({ closed_ms }: Warning, { now_ms, mail_arrives }: Situation): Situation =>
  closed_ms === null ? { now_ms, mail_arrives } : { now_ms: closed_ms, mail_arrives: false }

/** Undefined for a kind whose text says what to do. */
export function adviceOf({ kind, facts }: Warning): string | undefined {
  const own = ownKindOf(kind)
  return own?.adviceOf?.(facts) ?? own?.advice
}

/** What was observed, and what to do. */
export function textOf(warning: Warning, situation: Situation): string {
  const text = kindOf(warning.kind).describe(warning.facts, situationOf(warning, situation))
  const advice = warning.closed_ms === null ? adviceOf(warning) : undefined
  return advice === undefined ? text : `${text.replace(/\.$/, '')}. ${advice}`
}

/** One for each location or server that shows the condition. */
export const localWarningsOf = ({ kind, facts }: Warning, situation: Situation): LocalWarning[] =>
  kindOf(kind).byLocation?.(facts, situation) ?? []

/** What it is about. `subject_name` is that of its monitor or reporter. */
export const nameOfWarning = ({
  kind,
  facts,
  subject_name,
}: Warning & { subject_name: string | null }): string => ownKindOf(kind)?.nameOf(facts) ?? subject_name ?? ''
