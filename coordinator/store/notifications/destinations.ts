/** The state of a destination (on hold or disabled), and the secrets needed to send to it. */
import type { Identifiers } from '../../core/access/identifiers.ts'
import type { Destination } from '../../core/alerting/inputs.ts'
import { perDayMax } from '../../core/notifications/channels.ts'
import type { Sql } from '../db/connection.ts'
import type { EncryptedSecret } from '../monitors/secrets.ts'
import type { Tables } from '../tables.ts'
import { hasOptedOut } from './opt-outs.ts'
import type { ClaimedNotification } from './outbox.ts'

/** `customer_id` is null for the operator's destinations. */
export type DestinationKey = Pick<Tables['destination_states'], 'customer_id' | 'address'>

export const destinationKeyOf = ({
  recipient,
  customer_id,
  address,
}: DestinationKey & { recipient: string }): DestinationKey => ({
  customer_id: recipient === 'operator' ? null : customer_id,
  address,
})

export const isState = (sql: Sql, { customer_id, address }: DestinationKey) =>
  sql`address = ${address} and customer_id is not distinct from ${customer_id}::uuid`

const stateOf = (column: string) => (sql: Sql, method: string) =>
  sql`(
  select d.${sql(column)} from destination_states d
  where d.address = ${sql(method)}.address and d.customer_id = ${sql(method)}.customer_id)`

/** Both take the alias of a `contact_methods` row, and are null for a method that works. */
export const disabledReason = stateOf('disabled_reason')
export const failingReason = stateOf('failing_reason')

export async function holdDestination(sql: Sql, key: DestinationKey, forMs: number): Promise<void> {
  await sql`
    insert into destination_states (customer_id, address, held_until)
    values (${key.customer_id}, ${key.address}, now() + ${forMs} * interval '1 millisecond')
    on conflict (address, customer_id) do update
    set held_until = greatest(destination_states.held_until, excluded.held_until)`
}

export async function disableDestination(sql: Sql, key: DestinationKey, reason: string): Promise<void> {
  await sql`
    insert into destination_states as d (customer_id, address, disabled_reason, review_at)
    values (${key.customer_id}, ${key.address}, ${reason}, now())
    on conflict (address, customer_id) do update
    set disabled_reason = excluded.disabled_reason, review_at = now() where d.disabled_reason is null`
}

/** Assignments that forget a destination's failures, and have its warnings reviewed if it has any. */
export const withoutFailures = (sql: Sql) => sql`
  failures = 0, failing_since = null, failed_at = null, failing_reason = null, is_rejected = false,
  review_at = case when review_at is not null then now() end`

/** Undefined if nothing is known against it. */
export async function enableDestination(sql: Sql, key: DestinationKey) {
  const [state] = await sql<{ id: string; was_disabled: boolean }[]>`
    update destination_states d set ${withoutFailures(sql)}, disabled_reason = null, held_until = null
    from (select id, disabled_reason from destination_states where ${isState(sql, key)} for no key update) old
    where d.id = old.id
    returning d.id, old.disabled_reason is not null as was_disabled`
  return state
}

/** False unless the number has opted out. Its warning has closed if it was removed meanwhile. */
export async function reviewOptOut(sql: Sql, key: DestinationKey): Promise<boolean> {
  const { count } = await sql`
    update destination_states set review_at = now() where ${isState(sql, key)} and ${hasOptedOut(sql)}`
  return count > 0
}

export type DestinationProblem = Pick<Tables['destination_states'], 'disabled_reason' | 'failing_reason'>

/** The operator's destinations that are disabled or failing, by address. */
export async function problemsOfOperator(sql: Sql): Promise<Map<string, DestinationProblem>> {
  const rows = await sql<(DestinationProblem & { address: string })[]>`
    select address, disabled_reason, failing_reason from destination_states
    where customer_id is null and coalesce(disabled_reason, failing_reason) is not null`
  return new Map(rows.map(({ address, ...problem }) => [address, problem]))
}

export type SendingFacts = {
  now_ms: number
  customer_name: string | null
  /** Of the customer that the notification is about. */
  time_zone: string | null
  has_one_customer: boolean
  monitor_id: string | null
  /** The destination was alerted in an earlier step or round. */
  escalated: boolean
  disabled_reason: string | null
  /** The gateway at which the number has opted out, perhaps before this owner had it. */
  opt_out_gateway: string | null
  /** Counted for this channel, and only if it has a daily limit. */
  accepted_today: number
  /** The SMS gateways that have failed to deliver to this destination within a day, oldest failure first. */
  undelivered_by: string[]
  /** Of what the notification is about. Read only for a webhook. */
  identifiers: Record<'customer' | 'monitor', Identifiers | null> | null
}

export async function readSendingFacts(
  sql: Sql,
  notification: ClaimedNotification,
  key: DestinationKey,
): Promise<SendingFacts> {
  const { id, customer_id, incident_id, finding_id, kind, step, round, address, channel } = notification
  // Branch here, because PostgreSQL replans a statement every time if a parameter disables part of it.
  const escalated =
    kind === 'down' || kind === 'warning'
      ? sql`exists (
        select from pages
        where ${incident_id === null ? sql`finding_id = ${finding_id}` : sql`incident_id = ${incident_id}`}
          and customer_id = ${customer_id} and kind = ${kind} and address = ${address} and state = 'accepted'
          and (round, step) < (${round}, ${step}))`
      : sql`false`
  // A message about several customers is sent as long as one of them is under the limit.
  const acceptedToday =
    perDayMax[channel] !== undefined && key.customer_id !== null
      ? sql`(
        select min((
          select count(*)::int from pages
          where about_id = affected.about_id and channel in ('email', 'voice') and channel = ${channel}
            and accepted_at > now() - interval '24 hours' and merged_into is null
            and customer_id = ${key.customer_id} and recipient <> 'operator' and drill_id is null))
        from (
          select about_id from pages where id = ${id}
          union select about_id from pages where merged_into = ${id}) affected)`
      : sql`0`
  const undeliveredBy =
    channel === 'sms'
      ? sql`array(
        select receipt.key from pages, jsonb_each(receipts) receipt
        where address = ${address} and receipts @? '$.* ? (@.delivery == "failed")'
          and created_at > now() - interval '24 hours' and receipt.value->>'delivery' = 'failed'
          and (recipient = 'operator' or customer_id = ${customer_id})
        order by created_at, receipt.key = gateway)`
      : sql`'{}'::text[]`
  const alert = notification.facts
  const aboutId = ('customer' in alert ? alert.customer?.id : undefined) ?? customer_id
  const monitorId =
    'finding_id' in alert && 'monitor_id' in alert
      ? sql`${alert.monitor_id}`
      : sql`(select monitor_id from incidents where id = ${incident_id})`
  const both = () => sql`jsonb_build_object('external_id', external_id, 'labels', labels)`
  const identifiers =
    channel === 'webhook'
      ? sql`jsonb_build_object('customer', (select ${both()} from customers where id = ${aboutId}),
        'monitor', (select ${both()} from monitors where id = ${monitorId}))`
      : sql`null::jsonb`
  const [facts] = await sql<SendingFacts[]>`
    select (select name from customers where id = ${customer_id}) as customer_name,
      (select time_zone from customers where id = ${aboutId}) as time_zone,
      (select count(*) = 1 from (select from customers where deleted_at is null limit 2) first_two)
        as has_one_customer,
      (select monitor_id from incidents where id = ${incident_id}) as monitor_id,
      (select disabled_reason from destination_states where ${isState(sql, key)}) as disabled_reason,
      (select opted_out_at_gateway from destination_states
        where address = ${address} and ${hasOptedOut(sql)} limit 1) as opt_out_gateway,
      ${escalated} as escalated, ${acceptedToday} as accepted_today, ${undeliveredBy} as undelivered_by,
      ${identifiers} as identifiers, now() as now_ms`
  return facts as SendingFacts
}

/**
 * The secrets of the customer's method with this address, if it still exists. Looked up by address, because
 * contacts may share a destination, and the method that a notification refers to may have been removed.
 */
export async function findMethodSecret(
  sql: Sql,
  { customer_id, address }: DestinationKey,
  preferredId: string | null,
): Promise<EncryptedSecret | undefined> {
  const secretOf = (which: ReturnType<typeof isState>) => sql<EncryptedSecret[]>`
    select customer_id, id, key_id, box from contact_methods join secrets using (customer_id, id)
    where customer_id = ${customer_id} and address = ${address} and ${which} limit 1`
  return (await secretOf(sql`id = ${preferredId}`))[0] ?? (await secretOf(sql`true`))[0]
}

export type Fallback = Destination & {
  contact_name: string
  /** Its contact also has the destination that does not work. */
  is_same_contact: boolean
}

/** The customer's working methods. Those of contacts who have this destination come first. */
export function listFallbacks(sql: Sql, { customer_id, address }: DestinationKey): Promise<Fallback[]> {
  return sql<Fallback[]>`
    select m.id as recipient, m.id as contact_method_id, m.kind as channel, m.address, c.name as contact_name,
      exists (
        select from contact_methods gone
        where gone.customer_id = m.customer_id and gone.contact_id = m.contact_id
          and gone.address = ${address}) as is_same_contact
    from contact_methods m
    join contacts c on c.customer_id = m.customer_id and c.id = m.contact_id
    where m.customer_id = ${customer_id} and ${disabledReason(sql, 'm')} is null
      and ${failingReason(sql, 'm')} is null
    order by is_same_contact desc, m.id limit 100`
}
