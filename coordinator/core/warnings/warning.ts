/** A warning is a stored condition that needs attention but is not an outage. The API calls it a finding. */
import type { Condition, LocalNotice, Situation } from './kind.ts'
import { kindOf, type WarningKind } from './kinds.ts'

export const closeReasons = [
  'cleared',
  'unobserved',
  'monitor_paused',
  'monitor_deleted',
  'target_changed',
] as const
export type CloseReason = (typeof closeReasons)[number]

export type Warning = Condition<object> & {
  id: string
  kind: WarningKind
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

/** A closed warning keeps the text that it had when it closed. */
export const situationOf = ({ closed_ms }: Warning, { now_ms, mail_arrives }: Situation): Situation =>
  closed_ms === null ? { now_ms, mail_arrives } : { now_ms: closed_ms, mail_arrives: false }

export const textOf = (warning: Warning, situation: Situation): string =>
  kindOf(warning.kind).describe(warning.facts, situationOf(warning, situation))

/** One for each location or server that shows the condition. */
export const noticesOf = ({ kind, facts }: Warning, situation: Situation): LocalNotice[] =>
  kindOf(kind).notices?.(facts, situation) ?? []
