import type { Alert } from './alert.ts'
import { type ChannelKind, isPaid } from './channels.ts'

/** Recoveries and other non-urgent notifications do not justify a phone call. */
export const notWorthACall: readonly Alert['type'][] = [
  'not_watched',
  'acknowledged',
  'resolved',
  'confirmed_ok',
  'closed',
  'past',
  'fleet_over',
  'blind_over',
  'sms_exceeded',
  'probe_rejected',
  'probe_listed',
  'relay_capped',
  'fault',
  'fault_over',
  'warning_cleared',
  'self_up',
  'unreached_over',
]

export function supportsAlert(
  channel: ChannelKind,
  { type, is_urgent = true }: Pick<Alert, 'type'> & { is_urgent?: boolean },
): boolean {
  // A late diagnosis is worth no money, and PagerDuty could wake somebody up again for it.
  if (type === 'diagnosis') return !isPaid(channel) && channel !== 'pagerduty'
  if (channel === 'voice') return is_urgent && !notWorthACall.includes(type)
  if (channel === 'sms') return type !== 'acknowledged'
  // PagerDuty has reminders of its own.
  return channel !== 'pagerduty' || type !== 'reminder'
}
