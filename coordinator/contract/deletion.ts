/** The preview of a deletion, which has the same form for everything that can be deleted. */
import { type Static, Type } from 'typebox'
import { nameSchemas } from './names.ts'
import { field, Int, Text } from './schemas.ts'

export const namesMax = 10

const effects = {
  untested_monitors: 'monitors that no probe will test',
  unconfirmable_monitors: 'monitors that will have fewer independent locations than their quorum',
  pending_monitors: 'monitors that alert nobody until their forwards have a new address',
  lowered_quorums: 'monitors whose quorum falls',
  moved_monitors: 'monitors that another probe takes over',
  reduced_monitors: 'monitors that lose a location, for which there is no other probe',
  alerting_monitors: 'monitors that are down, and leave maintenance',
  ungrouped_monitors: 'monitors that leave their mail system',
  unchecked_domains: 'domains whose DNS records and registration are no longer checked',
  unreachable_contacts: 'contacts that have no other destination',
  reduced_contacts: 'contacts that lose some of their destinations',
  lost_system_alerts: 'destinations that no longer get alerts about Mailscout itself',
  lost_report_recipients: 'addresses that no longer get a monthly report',
  unlinked_users: 'users who lose their contact',
  closed_incidents: 'open incidents that are closed',
  closed_warnings: 'open warnings that are closed',
  deleted_monitors: 'monitors that are deleted',
  deleted_contacts: 'contacts that are deleted',
  deleted_policies: 'escalation policies that are deleted',
  deleted_schedules: 'schedules that are deleted',
  deleted_mail_systems: 'mail systems that are deleted',
  deleted_windows: 'maintenance windows that end',
  deleted_status_pages: 'status pages that are deleted',
  deleted_updates: 'updates of a status page that are deleted',
  deleted_reports: 'domains whose DMARC and TLS reports are deleted',
  removed_users: 'users who can no longer sign in',
  revoked_keys: 'API keys that stop working',
  revoked_reporters: 'queue reporters whose tokens stop working',
  ended_sessions: 'browsers that are signed out',
  ended_feeds: 'schedules whose calendar feed stops working',
  changed_status_pages: 'status pages that no longer list the monitor',
  emptied_status_pages: 'status pages that list no monitor afterwards',
  emptied_windows: 'maintenance windows that cover no monitor afterwards',
}
export type Effect = keyof typeof effects
export const effectOrder = Object.keys(effects) as Effect[]

const meanings = Object.entries(effects).map(([code, meaning]) => `\`${code}\`: ${meaning}`)

const Consequence = Type.Object({
  effect: field(Type.Enum(effectOrder), `What happens. ${meanings.join('; ')}`, 'deleted_monitors'),
  count: field(Int, 'To how many it happens, at least 1', 2),
  names: field(Type.Array(Text), `The names of up to ${namesMax} of them, if they have names`, [
    'Acme IMAP',
    'Acme mail',
  ]),
})
export type Consequence = Static<typeof Consequence>

export const DeletionPreview = Type.Object({
  refusal: field(Type.Union([Text, Type.Null()]), 'Why it would be rejected now, or null', null),
  consequences: field(Type.Array(Consequence), 'What else changes, with losses of tests and alerts first'),
})
export type DeletionPreview = Static<typeof DeletionPreview>

nameSchemas({ Consequence, DeletionPreview })
