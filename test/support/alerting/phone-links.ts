/**
 * A second person on call, and the links that the phones were sent. For tests of the page behind the link.
 */

import type { Gateway, Sms } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { sendingThrough } from '../coordinator/settings.ts'
import { type SendContext, sendNextNotification } from '../notifications/sending.ts'
import { newId, type WatchedMonitor } from '../samples/watched-monitor.ts'

export const publicUrl = 'https://scout.example'
export const alicesPhone = '+61400000001'
export const bobsPhone = '+61400000002'

/** Alice at once, Bob after five minutes. */
export async function putBobOnCall({
  sql,
  customerId,
  contactId,
  policyId,
}: WatchedMonitor): Promise<string> {
  const id = newId()
  await sql`insert into contacts (customer_id, id, name) values (${customerId}, ${id}, 'Bob')`
  await sql`
    insert into contact_methods (customer_id, id, contact_id, kind, address)
      values (${customerId}, ${newId()}, ${id}, 'sms', ${bobsPhone})`
  const steps = [
    { after_s: 0, contact_ids: [contactId] },
    { after_s: 300, contact_ids: [id] },
  ]
  await sql`update escalation_policies set steps = ${sql.json(steps)} where id = ${policyId}`
  return id
}

/** Sends what is due, and returns it. */
export async function sendDue(
  monitor: WatchedMonitor,
  answer: (sms: Sms) => ReturnType<Gateway['send']> = async () => ({}),
): Promise<Sms[]> {
  const sent: Sms[] = []
  const gateway: Gateway = {
    name: 'played',
    kind: 'played',
    send: ({ to, text, reference }) => {
      sent.push({ to, text, reference })
      return answer({ to, text, reference })
    },
  }
  const context: SendContext = sendingThrough(monitor.context, [gateway])
  while (await sendNextNotification(context));
  return sent
}

/** The path of the link in the text. */
export const linkIn = (sms: Sms | undefined): string =>
  new RegExp(`${publicUrl}(/a/[\\w-]{12,13})$`).exec(sms?.text ?? '')?.[1] ?? ''
