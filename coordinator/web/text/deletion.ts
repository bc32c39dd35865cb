/** The consequences of a deletion, in words. */
import type { Consequence, Effect } from '../../contract/deletion.ts'
import { amount, several } from '../../core/text/numbers.ts'

type Wording = { what: string; plural?: string; happens: string; isLoss?: true }

const wordings: Record<Effect, Wording> = {
  untested_monitors: {
    what: 'monitor',
    happens: 'not be tested, because no other probe can do so',
    isLoss: true,
  },
  unconfirmable_monitors: {
    what: 'monitor',
    happens: 'have too few locations to confirm an outage, which is then only reported as “maybe down”',
    isLoss: true,
  },
  pending_monitors: {
    what: 'monitor',
    happens: 'alert nobody until you forward to a new address',
    isLoss: true,
  },
  lowered_quorums: {
    what: 'monitor',
    happens: 'have a lower quorum, so a blocked route can look like an outage',
    isLoss: true,
  },
  moved_monitors: { what: 'monitor', happens: 'move to another probe' },
  reduced_monitors: { what: 'monitor', happens: 'be tested from the remaining locations only' },
  alerting_monitors: { what: 'failing monitor', happens: 'leave maintenance, and alert', isLoss: true },
  ungrouped_monitors: {
    what: 'monitor',
    happens: 'be kept, and alert separately except for a shared server',
  },
  unchecked_domains: {
    what: 'domain',
    happens: 'no longer be checked for DNS errors or expiry',
    isLoss: true,
  },
  unreachable_contacts: { what: 'contact', happens: 'get no alerts at all', isLoss: true },
  reduced_contacts: { what: 'contact', happens: 'be alerted by other channels only' },
  lost_system_alerts: {
    what: 'destination',
    happens: 'no longer get alerts about Mailscout itself',
    isLoss: true,
  },
  lost_report_recipients: {
    what: 'address',
    plural: 'addresses',
    happens: 'no longer get the monthly report',
  },
  unlinked_users: { what: 'user', happens: 'no longer be linked to a contact' },
  closed_incidents: { what: 'open incident', happens: 'be closed, and whoever was alerted is notified' },
  closed_warnings: { what: 'open warning', happens: 'be closed' },
  deleted_monitors: { what: 'monitor', happens: 'be deleted', isLoss: true },
  deleted_contacts: { what: 'contact', happens: 'be deleted' },
  deleted_policies: { what: 'escalation policy', plural: 'escalation policies', happens: 'be deleted' },
  deleted_schedules: { what: 'schedule', happens: 'be deleted' },
  deleted_mail_systems: { what: 'mail system', happens: 'be deleted' },
  deleted_windows: { what: 'maintenance window', happens: 'be deleted' },
  deleted_status_pages: { what: 'status page', happens: 'be deleted' },
  deleted_updates: { what: 'update', happens: 'be deleted' },
  deleted_reports: { what: 'domain', happens: 'lose all DMARC and TLS reports' },
  removed_users: { what: 'user', happens: 'no longer be able to sign in' },
  revoked_keys: { what: 'API key', happens: 'stop working' },
  revoked_reporters: { what: 'queue reporter', happens: 'be revoked' },
  ended_sessions: { what: 'browser', happens: 'be signed out' },
  ended_feeds: { what: 'calendar feed', happens: 'stop working' },
  changed_status_pages: { what: 'status page', happens: 'no longer list it' },
  emptied_status_pages: { what: 'status page', happens: 'list no monitor at all' },
  emptied_windows: { what: 'maintenance window', happens: 'cover no monitor' },
}

export function consequenceText({ effect, count, names }: Consequence) {
  const { what, plural, happens, isLoss = false } = wordings[effect]
  const more = names.length > 0 && count > names.length ? ` and ${amount(count - names.length)} more` : ''
  const subject = plural && count > 1 ? `${amount(count)} ${plural}` : several(count, what)
  return { sentence: `${subject} will ${happens}.`, names: names.join(', ') + more, isLoss }
}
