/** Notifications to the operator's team about a customer's incident. */
import type { IncidentAlert, PageKind } from '../../core/alerts/alert.ts'
import { teamId } from '../../core/team.ts'
import type { Recipient } from '../../store/alerts/incident-steps.ts'
import type { TeamIncident } from '../../store/incidents/team.ts'
import { tellingMsMax, writePages } from '../alerts/write-pages.ts'
import type { Transaction } from '../context.ts'

type Draft = { kind: PageKind; alert: IncidentAlert; step?: number; round?: number }

export async function notifyTeam(
  tx: Transaction,
  { id, customer_id, customer_name, now_ms }: TeamIncident,
  { alert, ...draft }: Draft,
  recipients: readonly (Recipient & { being_told?: boolean })[],
): Promise<void> {
  const subject = { customer_id: teamId, id: null, team_incident_id: id }
  const named = { ...draft, alert: { ...alert, customer: { id: customer_id, name: customer_name } } }
  const [later, now] = [true, false].map((told) =>
    recipients.filter((to) => (to.being_told ?? false) === told),
  )
  await writePages(tx, subject, now_ms, named, now ?? [])
  // SMS keep no order, so a follow-up waits for the alert that is on its way.
  await writePages(tx, subject, now_ms + tellingMsMax, named, later ?? [])
  await tx.announce('pages')
}

export async function announceCancelled(tx: Transaction, pageIds: readonly string[]): Promise<void> {
  for (const id of pageIds) await tx.announce('live', { kind: 'page', customer_id: teamId, id })
}
