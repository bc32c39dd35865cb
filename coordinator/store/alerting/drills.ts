/** Drills. Their escalation and their messages are where those of any other subject are. */

import type { Person } from '../../core/access/signature.ts'
import type { CountedDrill } from '../../core/alerting/drill-limits.ts'
import type { EscalationProgress } from '../../core/alerting/inputs.ts'
import type { LoggedAlert } from '../../core/alerting/ladder.ts'
import { nameFor } from '../access/signatures.ts'
import { ofListedOwner, teamPolicyOf } from '../access/team.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, only, type Paging, type Whose } from '../db/listing.ts'
import { contactNameOf } from '../history/former-versions.ts'
import type { Tables } from '../tables.ts'

export type NewDrill = CountedDrill &
  Pick<Tables['drills'], 'monitor_id' | 'started_by'> &
  Partial<Pick<Tables['drills'], 'started_by_staff'>>
export type DrillRow = NewDrill & Pick<Tables['drills'], 'ended_by'> & { now_ms: number }

const columns = (sql: Sql, whose: Whose = null) => sql`
  d.id, d.customer_id, d.escalation_policy_id, d.monitor_id, d.name, d.code, d.max_wait_s, d.sms, d.calls,
  d.started_at as started_ms, ${nameFor(sql, 'started_by', whose)}, d.ends_at as ends_ms, d.ending,
  ${nameFor(sql, 'ended_by', whose)}, clock_timestamp() as now_ms`

/** For `drills d`. */
export const isRunning = (sql: Sql): Part => sql`(d.ending is null and d.ends_at > clock_timestamp())`

export async function insertDrill(
  sql: Sql,
  { started_ms, ends_ms, ...drill }: NewDrill,
  planned: readonly Pick<LoggedAlert, 'address' | 'name'>[],
  started_by_id: string | null,
): Promise<void> {
  const names = sql.json(Object.fromEntries(planned.map(({ address, name }) => [address, name])))
  const row = { ...drill, names, started_by_id, started_at: started_ms, ends_at: ends_ms }
  await sql`insert into drills ${sql(row)}`
  // By contact, the addresses in `names` that have its name.
  await sql`
    update drills d set contact_ids = (select jsonb_object_agg(id, addresses) from (
      select c.id, jsonb_agg(m.address) as addresses from contact_methods m
      join contacts c on c.customer_id = m.customer_id and c.id = m.contact_id
      where m.customer_id = d.customer_id and d.names->>m.address = c.name group by c.id) named)
    where id = ${drill.id}`
}

export async function findDrill(sql: Sql, whose: Whose, id: string): Promise<DrillRow | undefined> {
  const [row] = await sql<DrillRow[]>`
    select ${columns(sql, whose)} from drills d where id = ${id} and ${ofCustomer(sql, whose)}`
  return row
}

export const findDrillOrigin = async (sql: Sql, { escalation_policy_id, monitor_id }: DrillRow) =>
  only(
    await sql<{ has_policy: boolean; has_monitor: boolean }[]>`
      select exists (select from escalation_policies where id = ${escalation_policy_id}) as has_policy,
        exists (select from monitors where id = ${monitor_id} and deleted_at is null) as has_monitor`,
  )

/** The team's are listed only if they are asked for, by their owner or their policy. */
export const listDrills = (sql: Sql, whose: Whose, policyId: string | undefined, paging: Paging) =>
  sql<DrillRow[]>`
    select ${columns(sql, whose)} from drills d
    where ${olderThan(sql, paging)} and ${
      policyId === undefined
        ? ofListedOwner(sql, whose)
        : sql`escalation_policy_id = ${policyId} and ${ofCustomer(sql, whose)}`
    }
    order by id desc limit ${paging.limit + 1}`

/** Held until the commit, so that drills which start together are counted one at a time. */
export async function lockDrills(sql: Sql, ownerId: string): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtext('drills'), hashtext(${ownerId}::text))`
}

/** Those that run or began within a day, newest first. */
export const listRecentDrills = (sql: Sql, ownerId: string) =>
  sql<DrillRow[]>`
    select ${columns(sql)} from drills d
    where customer_id = ${ownerId} and (started_at > now() - interval '24 hours' or ${isRunning(sql)})
    order by started_at desc`

export const readDrillSubjects = (sql: Sql, ids: readonly string[]) =>
  sql<(DrillRow & { progress: EscalationProgress; is_suspended: boolean })[]>`
    select ${columns(sql)}, e.progress,
      (select suspended_at is not null from customers where id = d.customer_id) as is_suspended
    from drills d join escalations e on e.subject_id = d.id and e.owner_id = d.customer_id
    where d.id = any(${ids}::uuid[])`

/** False if it has ended already. */
export async function markEnded(
  sql: Sql,
  id: string,
  ending: NonNullable<DrillRow['ending']>,
  by: Person,
  isStaff: boolean,
) {
  const { count } = await sql`
    update drills d set ending = ${ending}, ended_by = ${by.name}, ended_by_id = ${by.id},
      ended_by_staff = ${isStaff}, ends_at = clock_timestamp()
    where id = ${id} and ${isRunning(sql)}`
  return count > 0
}

export type DrillMessageRow = LoggedAlert & { answered_ms: number | null }

export const listDrillMessages = (sql: Sql, id: string) =>
  sql<DrillMessageRow[]>`
    select 'down' as kind, p.step, p.round, p.channel, p.address, p.state, p.delivery, p.attempts,
      coalesce(${contactNameOf(sql, 'p')}, (select names->>p.address from drills where id = p.drill_id))
        as name,
      p.last_error as error, coalesce(p.accepted_at, p.created_at) as at_ms, p.answered_at as answered_ms
    from pages p where p.drill_id = ${id} order by p.step, p.id`

export async function findPoliciesOfMonitor(sql: Sql, whose: Whose, id: string) {
  const [row] = await sql<{ name: string; customer: string | null; team: string | null }[]>`
    select name, escalation_policy_id as customer, ${teamPolicyOf(sql)} as team from monitors m
    where id = ${id} and deleted_at is null and ${ofCustomer(sql, whose)}`
  return row
}

/** The drill's plan, and how many of its earlier messages on this channel have not failed. */
export async function readDrillUse(sql: Sql, drillId: string, message: { id: string; channel: string }) {
  return only(
    await sql<(Pick<DrillRow, 'sms' | 'calls'> & { used: number })[]>`
      select sms, calls, (
        select count(*)::int from pages
        where drill_id = d.id and channel = ${message.channel} and id < ${message.id}
          and (state not in ('failed', 'cancelled') or doubts > 0)) as used
      from drills d where id = ${drillId}`,
  )
}
