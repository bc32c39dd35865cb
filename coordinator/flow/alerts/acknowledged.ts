/** What follows an acknowledgement: its log entry, and a notification on the channels that show progress. */
import { carries } from '../../core/alerts/carries.ts'
import type { InformedRecipient } from '../../store/alerts/outbox.ts'
import type { Transaction } from '../context.ts'
import { factsOf, logIncidentEvent, pageWhoHeard } from './write-pages.ts'

type Acknowledgement = {
  by: string
  /** The pages that were cancelled for it. */
  cancelled: readonly string[]
  /** The alert that it answers. The operator answers `unconfirmed`, which concerns no contact. */
  told: 'down' | 'unconfirmed'
}

export async function noteAcknowledged(
  tx: Transaction,
  { customer_id, id }: { customer_id: string; id: string },
  atMs: number,
  { by, cancelled, told }: Acknowledgement,
): Promise<void> {
  await logIncidentEvent(tx, { customer_id, id }, atMs, 'acknowledged', {
    by,
    pages_cancelled: cancelled.length,
  })
  for (const pageId of cancelled) await tx.announce('live', { kind: 'page', customer_id, id: pageId })
  const isFor = ({ channel, directly, recipient }: InformedRecipient): boolean =>
    directly && carries(channel, { type: 'acknowledged' }) && (told === 'down' || recipient === 'operator')
  if (!(await tx.readInformed(customer_id, id, told)).some(isFor)) return
  const incident = await tx.readIncident(customer_id, id)
  if (incident === null) return
  const alert = {
    type: 'acknowledged',
    ...factsOf(incident, incident.vantages),
    by,
    acknowledged_ms: atMs,
  } as const
  await pageWhoHeard(tx, incident, told, atMs, { kind: 'acknowledged', alert }, isFor)
  await tx.announce('pages')
}
