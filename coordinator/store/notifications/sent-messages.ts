/** Finds the messages that a person can answer: by a link, by a call, or by the number that replies. */
import type { ChannelKind } from '../../core/notifications/channels.ts'
import type { Received } from '../../core/notifications/sms/reply-outcome.ts'
import { isRunning } from '../alerting/drills.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'
import { isToPerson, mayBeDelivered } from './outbox.ts'

export type SentMessage = Omit<Received, 'listed_codes' | 'is_to_number'> &
  Pick<Tables['pages'], 'recipient' | 'address' | 'gateway' | 'incident_id' | 'finding_id' | 'drill_id'> & {
    /** Null for the operator, if it is about no customer. */
    owner_id: string | null
    channel: ChannelKind
    /** Null for the operator, and if the address no longer belongs to a contact. */
    contact: { id: string; name: string } | null
    /** What it is about. */
    name: string | null
    domain: string | null
    /** Whose name that is. */
    about_ids: string[]
    sent_ms: number
    is_answered: boolean
  }

/**
 * The contact of `pages p`. As in the engine's log, a destination is its address, whichever method has it by
 * now. Of several contacts that share it, one with an address in `preferred` comes first.
 */
const contactOf = (sql: Sql, preferred: readonly string[]): Part => sql`(
  select jsonb_build_object('id', c.id, 'name', c.name) from contact_methods m
  join contacts c on c.customer_id = m.customer_id and c.id = m.contact_id
  where p.recipient <> 'operator' and m.customer_id = p.customer_id and m.address = p.address
  order by not exists (
    select from contact_methods other
    where other.customer_id = c.customer_id and other.contact_id = c.id
      and other.address = any(${preferred as string[]}::text[])),
    m.id is distinct from p.contact_method_id, m.id
  limit 1)`

const columns = (sql: Sql, preferred: readonly string[] = []): Part => sql`
  p.id, p.customer_id as owner_id, p.kind, p.channel, p.recipient, p.address, p.gateway, p.text,
  p.incident_id, p.finding_id, p.drill_id, p.recipient = 'operator' as is_operator,
  ${contactOf(sql, preferred)} as contact, p.facts->>'code' as code, p.facts->>'domain' as domain,
  coalesce(p.facts->>'monitor_name', p.facts->>'place', p.facts->>'name') as name,
  coalesce(p.facts->'about_ids', '[]') || to_jsonb(array_remove(array[p.about_id, p.drill_id], null))
    as about_ids,
  case when p.kind = 'reply_answer' then p.facts end as answer,
  p.delivery is not distinct from 'failed' as is_lost, p.answered_at is not null as is_answered,
  p.accepted_at is not null as is_accepted,
  coalesce(p.accepted_at, p.created_at) as sent_ms`

/** Undefined also if its contact has been deleted, or has changed the address. */
export async function findMessage(sql: Sql, id: string | Part): Promise<SentMessage | undefined> {
  const [row] = await sql<SentMessage[]>`select ${columns(sql)} from pages p where p.id = ${id}`
  return row?.is_operator || row?.contact ? row : undefined
}

export const findMessageByLink = (sql: Sql, tokenHash: string) =>
  findMessage(sql, sql`(select page_id from phone_links where token_hash = ${tokenHash})`)

export async function markAnswered(sql: Sql, id: string): Promise<void> {
  await sql`update pages set answered_at = now() where id = ${id} and answered_at is null`
}

/** `is_waiting`: it is the newest message about something that may still need an answer. */
export type PhoneMessage = SentMessage & Received & { is_waiting: boolean }

/** Of each kind below. Enough for a run of answers, and for all rounds that matter. */
const messagesMax = 20
const longAgo = (sql: Sql) => sql`now() - interval '30 days'`
/** A message that failed over after a receipt is pending again, and may have arrived all the same. */
const mayHaveArrived = (sql: Sql) => sql`(${mayBeDelivered(sql)} or accepted_at is not null)`

/** Newest first: the number's latest messages, those that are waiting, and those with one of `codes`. */
export function listMessagesTo(sql: Sql, number: string, codes: readonly string[]): Promise<PhoneMessage[]> {
  const addresses = [number, `tel:${number}`]
  const isToNumber = sql`p.address = any(${addresses}::text[])`
  const lately = (where: Part) => sql`(
    select id from pages p
    where ${isToNumber} and channel in ('sms', 'voice') and merged_into is null
      and created_at > ${longAgo(sql)} and ${where}
    order by created_at desc limit ${messagesMax})`
  const isAlert = sql`(
    p.kind = 'down' or recipient = 'operator' and p.kind in ('unconfirmed', 'fleet', 'blind'))`
  const isToSamePerson = sql`${isToPerson(sql)} and exists (
    select from contact_methods theirs join contact_methods own using (customer_id, contact_id)
    where theirs.customer_id = p.customer_id and p.recipient <> 'operator' and theirs.address = p.address
      and own.address = any(${addresses}::text[]))`
  const isOpenFault = sql`kind = 'fault' and facts ? 'code' and exists (
    select from findings where id = p.finding_id and closed_at is null and acknowledged_at is null)`
  const isOpenDrill = sql`exists (select from drills d where d.id = p.drill_id and ${isRunning(sql)})`
  return sql<PhoneMessage[]>`
    with listing as (
      select coalesce(p.merged_into, p.id) as id, array_agg(i.code) as codes
      from incidents i join pages p on p.incident_id = i.id
      where i.code = any(${codes as string[]}::text[]) and coalesce(i.resolved_at, now()) > ${longAgo(sql)}
        and ${isAlert} and ${mayHaveArrived(sql)} and (${isToNumber} or ${isToSamePerson})
      group by 1 order by 1 desc limit ${messagesMax}),
    waiting as (
      (select distinct id from (
        select distinct on (i.id, p.customer_id, p.kind) coalesce(p.merged_into, p.id) as id
        from incidents i join pages p on p.incident_id = i.id
        where i.resolved_at is null and ${isToNumber} and ${isAlert} and ${mayHaveArrived(sql)}
          and delivery is distinct from 'failed' and (p.kind = 'fleet' or not exists (
            select from escalations e
            where e.subject_id = i.id and e.owner_id = p.customer_id and e.acknowledged_at is not null))
        order by i.id, p.customer_id, p.kind, p.created_at desc) newest
      order by id desc limit ${messagesMax})
      union ${lately(sql`${mayHaveArrived(sql)} and (${isOpenFault} or ${isOpenDrill})`)})
    select ${columns(sql, addresses)}, ${isToNumber} as is_to_number,
      coalesce((select codes from listing where id = p.id), '{}') as listed_codes,
      p.id in (select id from waiting) as is_waiting
    from pages p
    where p.id = any(array(
      select id from listing union select id from waiting
      union ${lately(sql`(${mayHaveArrived(sql)} or kind = 'reply_answer')`)}
      union ${lately(sql`${mayHaveArrived(sql)} and facts->>'code' = any(${codes as string[]}::text[])`)}))
    order by sent_ms desc, p.id desc`
}
