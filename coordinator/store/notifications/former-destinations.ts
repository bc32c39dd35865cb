/**
 * Removed destinations that are still owed the end of a problem. Each keeps its row in `secrets`, so key
 * rotation, backups and erasure treat it like any other. Deleting that row forgets the destination.
 */
import { teamId } from '../../core/access/team.ts'
import type { Destination } from '../../core/alerting/inputs.ts'
import type { NotificationKind } from '../../core/notifications/alert.ts'
import { type ChannelKind, systemChannels } from '../../core/notifications/channels.ts'
import { incidentEndKinds } from '../../core/notifications/follow-ups.ts'
import { ensureTeamRow } from '../access/team.ts'
import type { Part, Sql } from '../db/connection.ts'
import { type EncryptedSecret, insertSecret } from '../monitors/secrets.ts'
import { isOpening } from '../warnings/notifications.ts'
import type { DestinationKey } from './destinations.ts'
import { mayBeDelivered } from './outbox.ts'

/** The row of `pages` is addressed to the former destination `d`. */
const isToIt = (sql: Sql): Part => sql`
  pages.address = d.address and (pages.recipient = 'operator') = d.is_operators
  and (d.is_operators or pages.customer_id = d.customer_id)`

/** A person is not told, perhaps months after leaving, that a warning has cleared. */
const isProgram = (sql: Sql): Part => sql`d.channel = any(${systemChannels}::text[])`

/** For the operator's alerts of which only one is open at a time. */
const lacksEnd = (sql: Sql, opening: NotificationKind, end: NotificationKind): Part => sql`
  d.is_operators and (
    select kind = ${opening} from pages
    where recipient = 'operator' and address = d.address and kind in (${opening}, ${end})
      and (kind = ${end} or ${mayBeDelivered(sql)})
    order by created_at desc limit 1) is true`

/** A message to `d` is on its way, or it knows of a problem whose end is still to be written. */
const isOwed = (sql: Sql): Part => sql`(
  exists (select from pages where ${isToIt(sql)} and state in ('pending', 'sending') and merged_into is null)
  or exists (
    select from escalations e
    where e.is_live and (d.is_operators or e.owner_id = d.customer_id) and (
      select bool_or(kind in ('down', 'reminder', 'unconfirmed') and ${mayBeDelivered(sql)})
        and not bool_or(kind = any(${incidentEndKinds}::text[]) and state <> 'cancelled')
      from pages where incident_id = e.subject_id and ${isToIt(sql)}))
  or ${isProgram(sql)} and exists (
    select from findings f
    where f.notified and d.customer_id in (f.customer_id, ${teamId})
      and exists (
        select from pages where finding_id = f.id and ${isToIt(sql)} and ${isOpening(sql)} offset 0))
  or ${isProgram(sql)} and ${lacksEnd(sql, 'unreached', 'unreached_over')}
  or ${lacksEnd(sql, 'blind', 'blind_resolved')})`

/** Deletes the secrets that are no longer needed. */
export async function forgetFormerDestinations(sql: Sql, which: Part = sql`true`): Promise<void> {
  await sql`
    with done as materialized (
      select customer_id, id from former_destinations d where ${which} and not ${isOwed(sql)})
    delete from secrets s using done where s.customer_id = done.customer_id and s.id = done.id`
}

/** Deletes the customer's methods for which `which` holds, and their secrets unless an end is owed. */
export async function retireMethods(sql: Sql, customerId: string, which: Part): Promise<void> {
  const kept = await sql<{ id: string }[]>`
    with removed as (delete from contact_methods where customer_id = ${customerId} and ${which} returning *)
    insert into former_destinations (customer_id, id, is_operators, channel, address)
    select customer_id, id, false, kind, address from removed join secrets using (customer_id, id)
    returning id`
  if (kept.length === 0) return
  const ids = kept.map(({ id }) => id)
  await forgetFormerDestinations(sql, sql`d.customer_id = ${customerId} and d.id = any(${ids}::uuid[])`)
}

/** Stores the team's `secret` if an end is owed to that destination of the operator. */
export async function retireOperatorDestination(
  sql: Sql,
  { kind, address }: { kind: ChannelKind; address: string },
  secret: EncryptedSecret,
): Promise<void> {
  await ensureTeamRow(sql)
  await insertSecret(sql, secret)
  await sql`
    insert into former_destinations (customer_id, id, is_operators, channel, address)
    values (${secret.customer_id}, ${secret.id}, true, ${kind}, ${address})`
  await forgetFormerDestinations(sql, sql`d.id = ${secret.id}`)
}

export async function findFormerSecret(
  sql: Sql,
  { customer_id, address }: DestinationKey,
): Promise<EncryptedSecret | undefined> {
  const [secret] = await sql<EncryptedSecret[]>`
    select customer_id, id, key_id, box from former_destinations join secrets using (customer_id, id)
    where customer_id = ${customer_id ?? teamId} and is_operators = ${customer_id === null}
      and address = ${address}
    order by id desc limit 1`
  return secret
}

/** The removed programs that got the opening of this warning. */
export const listFormerlyWarned = (sql: Sql, warningId: string) =>
  sql<(Destination & { owner_id: string | null })[]>`
    select distinct customer_id as owner_id, recipient, contact_method_id, channel, address from pages
    where finding_id = ${warningId} and ${isOpening(sql)}
      and exists (select from former_destinations d where ${isToIt(sql)} and ${isProgram(sql)})`

export const listFormerOperatorPrograms = (sql: Sql) =>
  sql<Destination[]>`
    select distinct 'operator' as recipient, null as contact_method_id, channel, address
    from former_destinations d where customer_id = ${teamId} and is_operators and ${isProgram(sql)}`
