/** Decides when a warning is sent, and on which channels. */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import type { Maintenance } from '../monitors/maintenance.ts'
import type { WrittenMessage } from '../notifications/carries.ts'
import { type ChannelKind, isPaid } from '../notifications/channels.ts'
import { kindOf, timingOf } from './kinds.ts'
import type { Warning } from './warning.ts'

/** The values of an escalation policy's `warnings`. */
export const warningChannels = ['free_channels', 'all_channels', 'none'] as const
export type WarningChannels = (typeof warningChannels)[number]

export const sendsWarnings = (setting: WarningChannels, channel: ChannelKind): boolean =>
  setting === 'all_channels' || (setting === 'free_channels' && !isPaid(channel))

/** A severe warning can escalate like an outage. It opens no incident, so it does not affect uptime. */
export const isSevere = ({ kind, urgency, closed_ms }: Warning): boolean =>
  kindOf(kind).isSevere?.(urgency) === true && closed_ms === null

export type WarningSettings = { warnings: WarningChannels; severe_warnings_by_sms: boolean }

/** Whoever asks for `free_channels` by name has been promised that it sends no SMS. */
export const severeBySmsDefault = ({ warnings }: { warnings?: unknown }): boolean => warnings === undefined

export const fallsBackToSms = ({ warnings, severe_warnings_by_sms }: WarningSettings): boolean =>
  warnings === 'free_channels' && severe_warnings_by_sms

/**
 * The phones of the `first` step that get the warning, because none of the `chosen` can carry it. Only
 * somebody who cannot get an SMS is called.
 */
export function fallbackPhones<To extends { channel: ChannelKind; contact_id: string }>(
  policy: WarningSettings,
  warning: Warning,
  { first, chosen }: { first: readonly To[]; chosen: readonly To[] },
  withoutAccount: readonly ChannelKind[],
): To[] {
  const needsSms =
    fallsBackToSms(policy) &&
    isSevere(warning) &&
    chosen.every(({ channel }) => withoutAccount.includes(channel))
  if (!needsSms) return []
  const texted = first.filter(({ channel }) => channel === 'sms')
  const isCalled = ({ channel, contact_id }: To) =>
    channel === 'voice' &&
    !withoutAccount.includes(channel) &&
    !texted.some((one) => one.contact_id === contact_id)
  return [...texted, ...first.filter(isCalled)]
}

export const escalatesBy = (policy: { escalate_warnings: boolean } | null, warning: Warning): boolean =>
  policy?.escalate_warnings === true && isSevere(warning)

/** Whether the first step gets the warning on this channel. It does if another escalates in its place. */
export function isSentBy(
  policy: WarningSettings & { escalate_warnings: boolean },
  warning: Warning,
  channel: ChannelKind,
): boolean {
  if (kindOf(warning.kind).isNeverPaid && isPaid(channel)) return false
  return escalatesBy(policy, warning) || sendsWarnings(policy.warnings, channel)
}

/** Recheck every five minutes, because a maintenance window can be ended early. */
const afterMaintenanceMs = ({ ends_ms }: Maintenance, nowMs: number): number =>
  Math.min(ends_ms, nowMs + 5 * minuteMs)

export type Due =
  | { action: 'nothing' | 'send_opening' | 'send_clearing' | 'skip_clearing' }
  | { action: 'wait'; until_ms: number }

export function whatIsDue(warning: Warning, maintenance: Maintenance | null, nowMs: number): Due {
  const { closed_ms, notified, muted_ms, acknowledged_ms, flapping, close_reason } = warning
  const { flappingMs } = timingOf(warning.kind)
  if (closed_ms === null ? notified || (muted_ms ?? acknowledged_ms) !== null : !notified)
    return { action: 'nothing' }
  if (closed_ms !== null && flapping && close_reason === 'cleared' && nowMs < closed_ms + flappingMs)
    return { action: 'wait', until_ms: closed_ms + flappingMs }
  if (muted_ms !== null) return { action: 'skip_clearing' }
  if (maintenance !== null) return { action: 'wait', until_ms: afterMaintenanceMs(maintenance, nowMs) }
  return { action: closed_ms === null ? 'send_opening' : 'send_clearing' }
}

/** The newest opening message to one of the operator's destinations. */
export type Opening = WrittenMessage & { address: string; has_code?: boolean }

/** One that could not be delivered is written again hourly. */
export const isOpeningDue = (last: Opening | undefined, nowMs: number): boolean =>
  last === undefined || (last.has_failed && nowMs >= last.written_ms + hourMs)
