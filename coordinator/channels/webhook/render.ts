/** The webhook body. It is a public interface, described in docs/reference/webhooks.md. */

import { isoTime } from '../../../common/durations.ts'
import type { Identifiers } from '../../core/access/identifiers.ts'
import { outageFields } from '../../core/history/outage.ts'
import type { Alert, IncidentAlert } from '../../core/notifications/alert.ts'
import { detailLines } from '../../core/notifications/message.ts'
import type { OutgoingMessage } from '../channel.ts'

export const eventTypes = {
  down: 'incident.opened',
  maybe_down: 'incident.opened',
  diagnosis: 'incident.diagnosed',
  acknowledged: 'incident.acknowledged',
  reminder: 'incident.reminder',
  resolved: 'incident.resolved',
  closed: 'incident.resolved',
  confirmed_ok: 'incident.resolved',
  past: 'incident.past',
  unconfirmed: 'incident.unconfirmed',
  not_watched: 'incident.unconfirmed',
  warning: 'warning.opened',
  warning_cleared: 'warning.cleared',
  destination_disabled: 'destination.disabled',
  destination_failing: 'destination.failing',
  probe_rejected: 'installation.probe_rejected',
  relay_capped: 'installation.relay_cap',
  probe_listed: 'installation.probe_listed',
  fault: 'installation.fault',
  fault_over: 'installation.fault_over',
  unreached: 'installation.not_reached',
  unreached_over: 'installation.not_reached_over',
  fleet: 'installation.mass_outage',
  fleet_over: 'installation.mass_outage_over',
  blind: 'installation.monitoring_outage',
  blind_over: 'installation.monitoring_resumed',
  sms_exceeded: 'installation.sms_limit',
  self_down: 'installation.down',
  self_up: 'installation.up',
  absence: 'installation.was_down',
  // Never sent to a webhook.
  summary: 'incident.summary',
  text: 'incident.summary',
  drill: 'test',
  reply_answer: 'test',
  test: 'test',
} satisfies Record<Alert['type'], string>

export function eventOf(outgoing: OutgoingMessage) {
  const { message, customer, link } = outgoing
  return {
    type: typeOf(outgoing),
    timestamp: isoTime(outgoing.created_ms),
    data: {
      title: message.title,
      text: detailLines(message),
      customer: customer && { ...customer, ...identifiersIn(customer) },
      ...subjectOf(outgoing),
      acknowledge_url: link,
    },
  }
}

function typeOf({ alert, escalated }: OutgoingMessage): string {
  // Consumers of `warning.*` rely on `data.monitor`, and ignore types that they do not know.
  if ('reporter_id' in alert) return `server_${eventTypes[alert.type]}`
  if ('subject' in alert)
    return alert.subject === 'destination' ? 'destination.cleared' : 'installation.cleared'
  return escalated ? `${alert.type === 'warning' ? 'warning' : 'incident'}.escalated` : eventTypes[alert.type]
}

const identifiersIn = (of: Partial<Identifiers> | null | undefined): Identifiers => ({
  external_id: of?.external_id ?? null,
  labels: of?.labels ?? {},
})

function subjectOf({ alert, incident, monitor }: OutgoingMessage) {
  if ('finding_id' in alert) {
    const { finding_id: id, finding_kind: kind, urgency, text } = alert
    return {
      ...('reporter_id' in alert && { reporter: { id: alert.reporter_id, name: alert.monitor_name } }),
      ...('monitor_id' in alert && {
        monitor: { id: alert.monitor_id, name: alert.monitor_name, ...identifiersIn(monitor) },
      }),
      warning: { id, kind, urgency, text, since: isoTime(alert.since_ms) },
      ...(alert.summary && { summary: alert.summary }),
    }
  }
  if ('fault_id' in alert) {
    const { fault_id: id, fault_kind: kind, name, text } = alert
    return { fault: { id, kind, name, text, since: isoTime(alert.since_ms) } }
  }
  if (incident === null || !('cause' in alert)) return {}
  return {
    monitor: { id: incident.monitor_id, name: alert.monitor_name, ...identifiersIn(monitor) },
    incident: { id: incident.id, ...incidentOf(alert) },
  }
}

function incidentOf(alert: IncidentAlert) {
  const endMs = 'resolved_ms' in alert ? alert.resolved_ms : 'ended_ms' in alert ? alert.ended_ms : null
  return {
    code: alert.code,
    status: alert.type,
    cause: alert.cause,
    diagnosis: alert.diagnosis ?? null,
    since: isoTime(alert.since_ms),
    outage: alert.outage ? outageFields(alert.outage) : null,
    failing_locations: alert.failing_regions,
    passing_locations: alert.passing_regions,
    acknowledged_by: 'acknowledged_ms' in alert ? alert.by : null,
    ended_at: endMs === null ? null : isoTime(endMs),
  }
}
