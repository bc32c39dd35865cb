/** Writes the text of a notification about a warning. */
import { type Brief, ledBy } from '../notifications/brief.ts'
import type { Situation } from './evidence.ts'
import { kindOf } from './kinds.ts'
import type { CloseReason, Warning } from './warning.ts'

export type WarningSource = Pick<Warning, 'kind' | 'facts' | 'close_reason'> & { situation: Situation }

/** These start the text, so that nobody mistakes the message for a fix. */
const reasons: Record<Exclude<CloseReason, 'cleared'>, string> = {
  unobserved: 'no test could check it for a week',
  monitor_paused: 'the monitor was paused',
  monitor_deleted: 'the monitor was deleted',
  target_changed: 'the target was changed',
  reporter_revoked: 'the reporter was revoked',
  probe_retired: 'the probe was retired',
  destination_changed: 'its settings were changed',
  destination_removed: 'it was removed',
  check_disabled: 'the check was disabled',
}

export function warningText(
  { kind, facts, close_reason, situation }: WarningSource,
  time_zone = 'UTC',
): string {
  const text = kindOf(kind).describe(facts, { ...situation, time_zone })
  return close_reason && close_reason !== 'cleared' ? `(${reasons[close_reason]}) ${text}` : text
}

/** The end of a warning repeats neither the response nor the advice. */
export function warningBrief({ kind, facts, close_reason, situation }: WarningSource): Brief | undefined {
  const brief = kindOf(kind).brief(facts, situation)
  if (brief === undefined || !close_reason) return brief
  return ledBy(`${close_reason === 'cleared' ? 'resolved' : reasons[close_reason]}. Was: `, {
    forms: brief.forms,
  })
}
