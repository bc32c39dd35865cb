/** Writes the text of a notification about a warning. */
import type { Situation } from './evidence.ts'
import { kindOf } from './kinds.ts'
import type { CloseReason, Warning } from './warning.ts'

export type WarningSource = Pick<Warning, 'kind' | 'facts' | 'close_reason'> & { situation: Situation }

/** These start the text, so that nobody mistakes the message for a fix even if an SMS cuts off the rest. */
const reasons: Record<CloseReason, string> = {
  cleared: '',
  unobserved: '(no test could check it for a week) ',
  monitor_paused: '(the monitor was paused) ',
  monitor_deleted: '(the monitor was deleted) ',
  target_changed: '(the target was changed) ',
  reporter_revoked: '(the reporter was revoked) ',
  probe_retired: '(the probe was retired) ',
  destination_changed: '(its settings were changed) ',
  destination_removed: '(it was removed) ',
}

export const warningText = (
  { kind, facts, close_reason, situation }: WarningSource,
  time_zone = 'UTC',
): string => reasons[close_reason ?? 'cleared'] + kindOf(kind).describe(facts, { ...situation, time_zone })
