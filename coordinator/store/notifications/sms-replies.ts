/** Records which SMS replies have been handled, and what else deciding on a reply needs. */
import { storableText } from '../../../common/storable.ts'
import type { Sql } from '../db/connection.ts'

const idLengthMax = 200

/** False if this message was already recorded. */
export async function noteReply(sql: Sql, gateway: string, messageId: string): Promise<boolean> {
  const { count } = await sql`
    insert into sms_replies (gateway, message_id)
    values (${gateway}, ${storableText(messageId.slice(0, idLengthMax))})
    on conflict do nothing`
  return count > 0
}

/** Held until the commit, so that a number's replies are answered one at a time. */
export async function lockNumber(sql: Sql, number: string): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtext('replies'), hashtext(${number}))`
}

export async function hasTestSince(sql: Sql, number: string, sinceMs: number): Promise<boolean> {
  const rows = await sql`
    select from sms_tests
    where address = ${number} and created_at > ${sinceMs} and state <> 'not_accepted' limit 1`
  return rows.length > 0
}

type IncidentKey = { customer_id: string; id: string }

export async function findOpenIncident(sql: Sql, code: string): Promise<string | undefined> {
  const [row] = await sql<{ id: string }[]>`
    select id from incidents where code = ${code} and resolved_at is null`
  return row?.id
}

/** Those among `ids` whose log has fewer than `max` replies with this outcome. */
export const withRoomForReply = (sql: Sql, ids: readonly string[], outcome: string, max: number) =>
  sql<IncidentKey[]>`
    select customer_id, id from incidents i
    where id = any(${ids as string[]}::uuid[]) and ${max} > (
      select count(*) from incident_events
      where customer_id = i.customer_id and incident_id = i.id and type = 'reply_received'
        and detail->>'outcome' = ${outcome})`
