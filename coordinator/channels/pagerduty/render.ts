import { massOutageHoldMs } from '../../core/alerting/mass-outage-hold.ts'
import type { Alert, Level } from '../../core/notifications/alert.ts'
import { cutTo } from '../../core/text/tidy.ts'
import type { OutgoingMessage } from '../channel.ts'

const severities: Record<Level, string> = {
  alert: 'critical',
  warning: 'warning',
  recovery: 'info',
  info: 'info',
}
const endings: readonly Alert['type'][] = [
  'resolved',
  'closed',
  'confirmed_ok',
  'blind_over',
  'warning_cleared',
  'self_up',
  'fault_over',
  'unreached_over',
]

/** PagerDuty merges events with the same key, so a repeat or a later step opens no second alert. */
function dedupKeyOf({ id, alert, incident }: OutgoingMessage): string {
  if (alert.type === 'fleet') return `mailscout-mass-outage-${alert.until_ms - massOutageHoldMs}`
  if (alert.type === 'fleet_over') return `mailscout-mass-outage-${alert.since_ms}`
  if ('finding_id' in alert) return alert.finding_id
  if ('fault_id' in alert) return alert.fault_id
  if ('warning_id' in alert) return alert.warning_id
  if ('host' in alert) return `mailscout-${alert.host}`
  if ('newest_ms' in alert) return 'mailscout-not-reached'
  if (incident === null) return id
  if (alert.type === 'blind' || alert.type === 'blind_over') return `${incident.id}-monitoring`
  return 'cause' in alert ? incident.id : id
}

/** A past outage or a test is triggered and resolved at once, to leave a record but no open alert. */
export function eventsOf(outgoing: OutgoingMessage): [object, object?] {
  const { alert, message, link } = outgoing
  const event = (event_action: string) => ({ event_action, dedup_key: dedupKeyOf(outgoing) })
  if (alert.type === 'acknowledged') return [event('acknowledge')]
  if (endings.includes(alert.type)) return [event('resolve')]
  const trigger = {
    ...event('trigger'),
    payload: {
      summary: cutTo('cause' in alert ? `${message.title}: ${alert.cause}` : message.title, 1000),
      source: 'monitor_name' in alert ? alert.monitor_name : 'Mailscout',
      severity: severities[message.level],
      custom_details: Object.fromEntries(message.details),
    },
    client: 'Mailscout',
    links: link === null ? [] : [{ href: link, text: 'Acknowledge in Mailscout' }],
  }
  return ['past', 'absence', 'fleet_over', 'test'].includes(alert.type)
    ? [trigger, event('resolve')]
    : [trigger]
}
