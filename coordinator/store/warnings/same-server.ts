/** The warnings of one kind that different monitors have about the same server. */
import { teamId } from '../../core/access/team.ts'
import { teamPolicyOf } from '../access/team.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'
import { isOpening } from './notifications.ts'

/** `owner_id`: the customer or the team that is notified. Owners never silence each other. */
export type ServerWarning = { id: string; kind: string; servers: string[]; owner_id: string }

/** The owner's other warnings `f` about any of these servers, with their monitors `m`. */
const others = (sql: Sql, { id, kind, servers, owner_id }: ServerWarning): Part => sql`
  findings f join monitors m on m.customer_id = f.customer_id and m.id = f.monitor_id
  where f.kind = ${kind} and f.facts->'servers' ?| ${servers}::text[] and f.id <> ${id}
    and ${owner_id === teamId ? sql`m.escalation_policy_id is null` : sql`f.customer_id = ${owner_id}`}`

/** Keeps two coordinators from both sending the first warning. With one lock for all, none can deadlock. */
export async function lockSharedWarnings(sql: Sql): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtext('server warnings'))`
}

/**
 * The addresses that were warned about the server, and have had no clearing yet. A failed attempt counts for
 * an hour, or a broken destination would get one for each monitor.
 */
export async function readWarnedAddresses(sql: Sql, warning: ServerWarning): Promise<Set<string>> {
  await lockSharedWarnings(sql)
  const rows = await sql<Pick<Tables['pages'], 'address'>[]>`
    with sent as (select f.id from ${others(sql, warning)} and f.notified)
    select address from gathered_warnings
    where finding_id = any(array(select id from sent)) and customer_id = ${warning.owner_id}
      and due_at is not null
    union
    select address from pages
    where finding_id = any(array(select id from sent)) and customer_id = ${warning.owner_id}
      and (${isOpening(sql)} or state = 'failed' and created_at > now() - interval '1 hour')`
  return new Set(rows.map(({ address }) => address))
}

export async function isServerSentByPolicy(
  sql: Sql,
  warning: ServerWarning,
  policyId: string,
): Promise<boolean> {
  await lockSharedWarnings(sql)
  const rows = await sql`
    select from ${others(sql, warning)} and f.notified
      and coalesce(m.escalation_policy_id, ${teamPolicyOf(sql)}) = ${policyId}
    limit 1`
  return rows.length > 0
}

export async function isOpenForOtherMonitor(sql: Sql, warning: ServerWarning): Promise<boolean> {
  return (await sql`select from ${others(sql, warning)} and f.closed_at is null limit 1`).length > 0
}
