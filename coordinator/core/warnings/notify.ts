import { minuteMs } from '../../../common/durations.ts'
import type { Maintenance } from '../monitors/maintenance.ts'
import type { WarningAlert } from '../notifications/alert.ts'
import { type ChannelKind, isPaid } from '../notifications/channels.ts'
import type { Situation } from './kind.ts'
import { deliverabilityKinds } from './kinds/deliverability.ts'
import { kindOf } from './kinds.ts'
import { flappingMs } from './reconcile.ts'
import { type CloseReason, textOf, type Warning } from './warning.ts'

/** The values of an escalation policy's `warnings`. */
export const warningChannels = ['free_channels', 'all_channels', 'none'] as const
export type WarningChannels = (typeof warningChannels)[number]

export const sendsWarnings = (setting: WarningChannels, channel: ChannelKind): boolean =>
  setting === 'all_channels' || (setting === 'free_channels' && !isPaid(channel))

/** A severe warning can escalate like an outage. It opens no incident, so it does not affect uptime. */
const isSevere = ({ kind, urgency, closed_ms }: Warning): boolean =>
  (kindOf(kind).isSevere || (kind in deliverabilityKinds && urgency !== 'normal')) && closed_ms === null

export const escalatesBy = (policy: { escalate_warnings: boolean } | null, warning: Warning): boolean =>
  policy?.escalate_warnings === true && isSevere(warning)

/** Recheck every five minutes, because a maintenance window can be ended early. */
const afterMaintenanceMs = ({ ends_ms }: Maintenance, nowMs: number): number =>
  Math.min(ends_ms, nowMs + 5 * minuteMs)

export type Step =
  | { action: 'nothing' | 'send_opening' | 'send_clearing' | 'skip_clearing' }
  | { action: 'wait'; until_ms: number }

export function nextStep(warning: Warning, maintenance: Maintenance | null, nowMs: number): Step {
  const { closed_ms, notified, muted_ms, acknowledged_ms, flapping, close_reason } = warning
  if (closed_ms === null ? notified || (muted_ms ?? acknowledged_ms) !== null : !notified)
    return { action: 'nothing' }
  if (closed_ms !== null && flapping && close_reason === 'cleared' && nowMs < closed_ms + flappingMs)
    return { action: 'wait', until_ms: closed_ms + flappingMs }
  if (muted_ms !== null) return { action: 'skip_clearing' }
  if (maintenance !== null) return { action: 'wait', until_ms: afterMaintenanceMs(maintenance, nowMs) }
  return { action: closed_ms === null ? 'send_opening' : 'send_clearing' }
}

/** These start the text, so that nobody mistakes the message for a fix even if an SMS cuts off the rest. */
const reasons: Record<CloseReason, string> = {
  cleared: '',
  unobserved: '(no test could check it for a week) ',
  monitor_paused: '(the monitor was paused) ',
  monitor_deleted: '(the monitor was deleted) ',
  target_changed: '(the target was changed) ',
}

export function alertOf(
  warning: Warning,
  monitor: { monitor_id: string; name: string },
  situation: Situation,
): WarningAlert {
  return {
    type: warning.closed_ms === null ? 'warning' : 'warning_cleared',
    finding_id: warning.id,
    finding_kind: warning.kind,
    monitor_id: monitor.monitor_id,
    monitor_name: monitor.name,
    urgency: warning.urgency,
    text: `${reasons[warning.close_reason ?? 'cleared']}${textOf(warning, situation)}`,
    since_ms: warning.since_ms,
  }
}
