/** Adapts an alert to whoever reads it. */
import { ownCustomerId } from '../operations/built-in.ts'
import { warningText } from '../warnings/warning-text.ts'
import type { Alert } from './alert.ts'
import type { ChannelKind } from './channels.ts'

/** Programs parse what these channels carry. */
const inUtc: readonly ChannelKind[] = ['webhook', 'pagerduty']

export function inTimeZone(alert: Alert, channel: ChannelKind, time_zone: string | null): Alert {
  if (time_zone === null || inUtc.includes(channel)) return alert
  if (!('finding_id' in alert) || alert.source === undefined) return { ...alert, time_zone }
  return { ...alert, text: warningText(alert.source, time_zone), time_zone }
}

/** Null where the name would tell the reader nothing: it is the only customer, or the implicit one. */
export const customerToName = (
  customer: { id: string; name: string } | null,
  hasOneCustomer: boolean,
): string | null =>
  customer === null || hasOneCustomer || customer.id === ownCustomerId ? null : customer.name
