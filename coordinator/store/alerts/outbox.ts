import { storable } from '../../../common/storable.ts'
import type { Alert, PageKind } from '../../core/alerts/alert.ts'
import type { ChannelKind } from '../../core/alerts/channels.ts'
import { type Receipts, receiptMsMax } from '../../core/alerts/receipts.ts'
import type { Circumstances } from '../../core/alerts/relevance.ts'
import type { Sql } from '../db/connection.ts'
import { isHeard, isToldWith, isToPerson } from './heard.ts'
import { acceptMerged, placeOf } from './summaries.ts'

export type NewPage = {
  id: string
  /** Null: for the operator, and about no customer. */
  customer_id: string | null
  incident_id: string | null
  /** In the place of `incident_id`, in a notification to the operator's team. */
  team_incident_id?: string | null
  finding_id: string | null
  kind: PageKind
  step: number
  round: number
  /** The contact method's id, or `operator`. */
  recipient: string
  contact_method_id: string | null
  channel: ChannelKind
  /** As it may be shown. Equal addresses are the same destination. */
  address: string
  /** Null in rows of versions before 0.3, which are sent as their `text`. */
  facts: Alert | null
  /** The record of what it says. */
  text: string
  due_at: number
}

/** Adds the page unless its incident has the same one for that recipient. True if it is new. */
export async function insertPage(sql: Sql, page: NewPage): Promise<boolean> {
  const facts = page.facts === null ? null : sql.json(storable(page.facts) as never)
  const { server, is_held, due_at } = await placeOf(sql, page)
  const { count } = await sql`
    insert into pages (customer_id, id, incident_id, finding_id, kind, step, round, recipient,
      contact_method_id, channel, address, facts, text, due_at, team_incident_id, server, is_held)
    values (${page.customer_id}, ${page.id}, ${page.incident_id}, ${page.finding_id}, ${page.kind},
      ${page.step}, ${page.round}, ${page.recipient}, ${page.contact_method_id}, ${page.channel},
      ${page.address}, ${facts}, ${page.text}, ${due_at}, ${page.team_incident_id ?? null}, ${server},
      ${is_held})
    on conflict do nothing`
  return count > 0
}

/** The page while this coordinator holds the claim on it. */
const isClaimed = (sql: Sql, { id }: ClaimedPage, coordinatorId: string) => sql`
  id = ${id} and state = 'sending' and claimed_by = ${coordinatorId}`

/** Records that a gateway took the page; false if another coordinator holds the claim by now. */
export async function acceptPage(
  sql: Sql,
  page: ClaimedPage,
  coordinatorId: string,
  accepted: { gateway: string; providerId: string | null; text: string; givesReceipt?: boolean | undefined },
): Promise<boolean> {
  const { givesReceipt = false } = accepted
  const { count } = await sql`
    update pages set state = 'accepted', accepted_at = clock_timestamp(), gateway = ${accepted.gateway},
      provider_id = ${accepted.providerId}, text = ${accepted.text}, last_error = null, claimed_by = null,
      claimed_until = null, delivery = ${givesReceipt ? 'awaited' : null},
      receipt_due_at = case when receipts <> '{}' then now() when ${givesReceipt}::boolean
        then clock_timestamp() + ${receiptMsMax} * interval '1 millisecond' end
    where ${isClaimed(sql, page, coordinatorId)}`
  if (count > 0 && page.server) await acceptMerged(sql, page.id)
  return count > 0
}

/**
 * The gateway holds the page but cannot send it yet. It may go out at any time; that gateway is not asked
 * again.
 */
export async function noteQueued(
  sql: Sql,
  page: ClaimedPage,
  coordinatorId: string,
  gateway: string,
): Promise<void> {
  await sql`
    update pages set queued_by = array_append(queued_by, ${gateway}), doubts = doubts + 1
    where ${isClaimed(sql, page, coordinatorId)}`
}

/** Puts the page back for another attempt after `delayMs`. */
export async function postponePage(
  sql: Sql,
  page: ClaimedPage,
  coordinatorId: string,
  postponed: { delayMs: number; error: string; inDoubt: boolean },
): Promise<void> {
  await sql`
    update pages set state = 'pending', due_at = now() + ${postponed.delayMs} * interval '1 millisecond',
      last_error = ${postponed.error}, doubts = doubts + ${postponed.inDoubt ? 1 : 0}, claimed_by = null,
      claimed_until = null
    where ${isClaimed(sql, page, coordinatorId)}`
}

export async function failPage(
  sql: Sql,
  page: ClaimedPage,
  coordinatorId: string,
  error: string,
): Promise<void> {
  await sql`
    update pages set state = 'failed', last_error = ${error}, claimed_by = null, claimed_until = null
    where ${isClaimed(sql, page, coordinatorId)}`
}

/**
 * The incident is over: cancels its pages that nobody is sending yet. Pages about a mass failure or a blind
 * spell stay, as they are not about this incident alone. Returns the ids.
 */
export async function cancelPendingPages(
  sql: Sql,
  customerId: string,
  incidentId: string,
): Promise<string[]> {
  const rows = await sql<{ id: string }[]>`
    update pages set state = 'cancelled'
    where customer_id = ${customerId} and incident_id = ${incidentId} and state = 'pending'
      and kind in ('down', 'unconfirmed', 'acknowledged', 'reminder') and ${isToPerson(sql)}
    returning id`
  return rows.map((row) => row.id)
}

/**
 * Somebody acknowledged the incident: cancels the pages that cannot have reached a phone yet. A page in doubt
 * is still sent, because its recipient may know of it already. `whose` is `operator` when the operator
 * acknowledges an unconfirmed incident, which cancels no page to the customer. Returns the ids.
 */
export async function cancelUnheardPages(
  sql: Sql,
  customerId: string,
  incidentId: string,
  whose: 'all' | 'operator' = 'all',
): Promise<string[]> {
  const rows = await sql<{ id: string }[]>`
    update pages set state = 'cancelled'
    where customer_id = ${customerId} and incident_id = ${incidentId} and state = 'pending'
      and kind in ('down', 'unconfirmed') and doubts = 0 and ${isToPerson(sql)}
      and (${whose === 'all'}::boolean or recipient = 'operator')
    returning id`
  return rows.map((row) => row.id)
}

export async function cancelPage(sql: Sql, page: ClaimedPage, coordinatorId: string): Promise<void> {
  await sql`
    update pages set state = 'cancelled', claimed_by = null, claimed_until = null
    where ${isClaimed(sql, page, coordinatorId)}`
}

/** `being_told`: the page is being sent right now. */
export type InformedRecipient = {
  recipient: string
  contact_method_id: string | null
  channel: ChannelKind
  address: string
  being_told: boolean
  /** False: it was told by the pages of another incident of the mail system. */
  directly: boolean
}

/** Who was told of the incident, or may have been. They get the all-clear. */
export function readInformed(
  sql: Sql,
  customerId: string,
  incidentId: string,
  kind: PageKind,
): Promise<InformedRecipient[]> {
  return sql<InformedRecipient[]>`
    select recipient, contact_method_id, channel, address, bool_or(state = 'sending') as being_told,
      bool_or(trouble.incident_id = i.id) as directly
    from incidents i
    join pages trouble on trouble.customer_id = i.customer_id
      and trouble.incident_id = any(i.told_with || i.id)
      and (trouble.incident_id = i.id and trouble.kind = ${kind}
        or ${kind === 'down'}::boolean and ${isToldWith(sql)})
    where i.customer_id = ${customerId} and i.id = ${incidentId}
      and (${isHeard(sql)} or state = 'pending' and not ${isToPerson(sql)})
    group by recipient, contact_method_id, channel, address
    order by recipient, address`
}

export type ClaimedPage = NewPage & {
  attempts: number
  /** How often it may have arrived: the provider gave no answer, or the sender died. */
  doubts: number
  /** The gateways that hold it but have no way to send it. */
  queued_by: string[]
  /** Of earlier attempts. */
  receipts?: Receipts
  /** Set if it can speak for others (summaries.ts). */
  server?: string | null
  is_held?: boolean
  created_ms: number
  age_ms: number
  circumstances: Circumstances
}
