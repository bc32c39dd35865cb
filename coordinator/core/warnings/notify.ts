import { minuteMs } from '../../../common/durations.ts'
import type { Maintenance } from '../monitors/maintenance.ts'
import type { WarningAlert, WarningSubject } from '../notifications/alert.ts'
import { type ChannelKind, isPaid } from '../notifications/channels.ts'
import type { Situation } from './kind.ts'
import { deliverabilityKinds } from './kinds/deliverability.ts'
import { kindOf, traitsOf } from './kinds.ts'
import { flappingMs } from './reconcile.ts'
import { type AnyWarning, situationOf, type Warning } from './warning.ts'
import { type WarningSource, warningText } from './warning-text.ts'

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

export function nextStep(warning: AnyWarning, maintenance: Maintenance | null, nowMs: number): Step {
  const { closed_ms, notified, muted_ms, acknowledged_ms, flapping, close_reason } = warning
  if (closed_ms === null ? notified || (muted_ms ?? acknowledged_ms) !== null : !notified)
    return { action: 'nothing' }
  if (closed_ms !== null && flapping && close_reason === 'cleared' && nowMs < closed_ms + flappingMs)
    return { action: 'wait', until_ms: closed_ms + flappingMs }
  if (muted_ms !== null) return { action: 'skip_clearing' }
  if (maintenance !== null) return { action: 'wait', until_ms: afterMaintenanceMs(maintenance, nowMs) }
  return { action: closed_ms === null ? 'send_opening' : 'send_clearing' }
}

export function alertOf(
  warning: AnyWarning,
  subject: { name: string } & WarningSubject,
  situation: Situation,
): WarningAlert {
  const { kind, facts, close_reason } = warning
  const source: WarningSource = { kind, facts, close_reason, situation: situationOf(warning, situation) }
  return {
    type: warning.closed_ms === null ? 'warning' : 'warning_cleared',
    finding_id: warning.id,
    finding_kind: warning.kind,
    ...('reporter_id' in subject ? { reporter_id: subject.reporter_id } : { monitor_id: subject.monitor_id }),
    monitor_name: subject.name,
    urgency: warning.urgency,
    text: warningText(source),
    ...(traitsOf(kind).namesTime && { source }),
    since_ms: warning.since_ms,
  }
}
