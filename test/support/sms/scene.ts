/** The names and times of the sample messages, and their way to the gateway. */
import { minuteMs } from '../../../common/durations.ts'
import { smsOf } from '../../../coordinator/channels/sms/channel.ts'
import type { Alert } from '../../../coordinator/core/notifications/alert.ts'

export const domain = 'northwind-traders.example'
export const host = `mx.${domain}`
export const regions = ['Frankfurt', 'Singapore', 'Toronto']
export const customer = { id: 'c1', name: 'Northwind Traders' }
export const link = 'https://scout.example.com/a/k3J9wQ2vXb7R'
export const since_ms = Date.UTC(2026, 10, 24, 3, 12)
export const now_ms = since_ms + 4 * minuteMs

export type Sample = [label: string, alert: Alert]

const linkedTypes = ['drill', 'down', 'maybe_down', 'unconfirmed', 'fleet', 'blind']

export const asksToAcknowledge = (alert: Alert): boolean =>
  linkedTypes.includes(alert.type === 'summary' ? alert.of : alert.type)

/** What the gateway gets. */
export const sentText = (alert: Alert, withLink: string | null = null, isRepeat = false): string =>
  smsOf({ alert: { now_ms, ...alert }, link: withLink }, isRepeat).sent
