/** Which types of message each channel carries. */
import type { Alert } from './alert.ts'
import { type ChannelKind, isPaid } from './channels.ts'
import { lateMs } from './retries.ts'

/** Good news wakes nobody. */
const neverACall: readonly Alert['type'][] = [
  'acknowledged',
  'resolved',
  'confirmed_ok',
  'closed',
  'fleet_over',
  'blind_over',
  'fault_over',
  'warning_cleared',
  'self_up',
  'unreached_over',
]

/** These problems are not urgent, so they are a call only if nothing else reaches the person. */
const lastResortCalls: readonly Alert['type'][] = [
  'not_watched',
  'past',
  'absence',
  'sms_exceeded',
  'probe_rejected',
  'probe_listed',
  'relay_capped',
  'fault',
]

export function supportsAlert(
  channel: ChannelKind,
  { type, is_urgent = true }: Pick<Alert, 'type'> & { is_urgent?: boolean },
  isLastResort = false,
): boolean {
  // A late diagnosis is worth no money, and PagerDuty could wake somebody up again for it.
  if (type === 'diagnosis') return !isPaid(channel) && channel !== 'pagerduty'
  if (channel === 'voice')
    return is_urgent && !neverACall.includes(type) && (isLastResort || !lastResortCalls.includes(type))
  if (channel === 'sms') return type !== 'acknowledged'
  // PagerDuty has reminders of its own.
  return channel !== 'pagerduty' || type !== 'reminder'
}

export type WrittenMessage = { written_ms: number; has_failed: boolean; is_sent: boolean }

/**
 * Whether only a call is left, because each of a person's other destinations has failed or is late.
 * `messageTo` gives what it was sent about the problem. That also shows a broken gateway or account.
 */
export const isOnlyWay = <To extends { channel: ChannelKind }>(
  destinations: readonly To[],
  messageTo: (to: To) => WrittenMessage | null | undefined,
  nowMs: number,
): boolean =>
  destinations
    .filter(({ channel }) => channel !== 'voice')
    .map(messageTo)
    .every((one) => one && (one.has_failed || (!one.is_sent && nowMs >= one.written_ms + lateMs)))
