/** A warning is a stored condition that needs attention but is not an outage. The API calls it a finding. */
import type { Condition, LocalNotice, Situation } from './kind.ts'
import { type AnyWarningKind, traitsOf, type WarningKind } from './kinds.ts'

export const closeReasons = [
  'cleared',
  'unobserved',
  'monitor_paused',
  'monitor_deleted',
  'target_changed',
  'reporter_revoked',
] as const
export type CloseReason = (typeof closeReasons)[number]

export type Warning<Name extends AnyWarningKind = WarningKind> = Condition<object> & {
  id: string
  kind: Name
  opened_ms: number
  /** Since then the tests have shown neither the condition nor its end. */
  unobserved_since_ms: number | null
  /** It came back soon after it had cleared. */
  flapping: boolean
  closed_ms: number | null
  close_reason: CloseReason | null
  muted_ms: number | null
  muted_by: string | null
  acknowledged_ms: number | null
  acknowledged_by: string | null
  /** It runs through the steps of a policy (core/alerting). */
  escalates: boolean
  /** The opening was sent, and the clearing was not yet. */
  notified: boolean
}

export type AnyWarning = Warning<AnyWarningKind>

/** A closed warning keeps the text that it had when it closed. */
export const situationOf = ({ closed_ms }: AnyWarning, { now_ms, mail_arrives }: Situation): Situation =>
  closed_ms === null ? { now_ms, mail_arrives } : { now_ms: closed_ms, mail_arrives: false }

export const textOf = (warning: AnyWarning, situation: Situation): string =>
  traitsOf(warning.kind).describe(warning.facts, situationOf(warning, situation))

/** One for each location or server that shows the condition. */
export const noticesOf = ({ kind, facts }: AnyWarning, situation: Situation): LocalNotice[] =>
  traitsOf(kind).notices?.(facts, situation) ?? []
