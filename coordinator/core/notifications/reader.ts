/** Adapts an alert to whoever reads it. */
import { ownCustomerId } from '../operations/built-in.ts'
import type { Alert } from './alert.ts'
import type { ChannelKind } from './channels.ts'
import { shortTime } from './short-time.ts'

/** Programs parse what these channels carry. */
const inUtc: readonly ChannelKind[] = ['webhook', 'pagerduty']

export function inTimeZone(alert: Alert, channel: ChannelKind, time_zone: string | null): Alert {
  if (time_zone === null || inUtc.includes(channel)) return alert
  if (!('finding_id' in alert)) return { ...alert, time_zone }
  // A warning is stored as a finished sentence, which may say when it began.
  const text = alert.text.replace(shortTime(alert.since_ms), shortTime(alert.since_ms, time_zone))
  return { ...alert, text, time_zone }
}

/** Null where the name would tell the reader nothing: it is the only customer, or the implicit one. */
export const customerToName = (
  customer: { id: string; name: string } | null,
  hasOneCustomer: boolean,
): string | null =>
  customer === null || hasOneCustomer || customer.id === ownCustomerId ? null : customer.name
