/** The operator's team, which owns rows like a customer does, and the monitors that use its policies. */
import { teamId, teamName } from '../../core/access/team.ts'
import { ownCustomerId } from '../../core/operations/built-in.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, only, type Whose } from '../db/listing.ts'

/**
 * Creates the team's row in `customers`, which foreign keys need. It is marked as deleted, so that no list
 * shows it and nothing that only a customer can have is ever added to it.
 */
export async function ensureTeamRow(sql: Sql): Promise<void> {
  await sql`
    insert into customers (id, name, deleted_at) values (${teamId}, ${teamName}, now())
    on conflict do nothing`
}

/** For lists: the team's rows are shown only when they are asked for. */
export const ofListedOwner = (sql: Sql, whose: Whose, column = 'customer_id'): Part =>
  whose === null ? sql`${sql(column)} is distinct from ${teamId}` : ofCustomer(sql, whose, column)

/** The team's policy for `monitors m`: its own, or that of its service level. */
export const teamPolicyOf = (sql: Sql): Part => sql`coalesce(m.team_policy_id, (
  select level.team_policy_id from customers owner
  join service_levels level on level.id = owner.service_level_id
  where owner.id = m.customer_id))`

/** The ids of all monitors that have a `teamPolicyOf`, without asking for each. */
export const monitorsWithTeam = (sql: Sql): Part => sql`(
  select id from monitors where team_policy_id is not null
  union all
  select m.id from service_levels level
  join customers owner on owner.service_level_id = level.id
  join monitors m on m.customer_id = owner.id
  where level.team_policy_id is not null)`

/** Reads the team's rows within a customer's transaction. Nothing else may run in it meanwhile. */
export const asTeam = <T>(sql: Sql, read: () => Promise<T>): Promise<T> => asCustomer(sql, teamId, read)

/** The same for any customer. `*` is all of them. */
export async function asCustomer<T>(sql: Sql, customerId: string, read: () => Promise<T>): Promise<T> {
  const { before } = only(
    await sql<{ before: string }[]>`select coalesce(current_setting('app.customer', true), '') as before`,
  )
  await sql`select set_config('app.customer', ${customerId}, true)`
  const result = await read()
  await sql`select set_config('app.customer', ${before}, true)`
  return result
}

/** The names of the service levels and monitors that use this team policy. */
export async function usersOfTeamPolicy(sql: Sql, id: string): Promise<string[]> {
  const rows = await sql<{ name: string }[]>`
    (select 'the service level ' || name as name from service_levels where team_policy_id = ${id} order by 1)
    union all
    (select name from monitors where team_policy_id = ${id} order by 1 limit 20)`
  return rows.map(({ name }) => name)
}

/** There are customers besides the operator, and nothing yet shows whether the team wants their outages. */
export async function isTeamUnasked(sql: Sql): Promise<boolean> {
  const rows = await sql`
    select where exists (select from customers where deleted_at is null and id <> ${ownCustomerId})
      and not exists (select from settings where name = 'team_alerts')
      and not exists (select from service_levels where team_policy_id is not null)
      and not exists (select from monitors where team_policy_id is not null)`
  return rows.length > 0
}

export async function findFirstTeamPolicy(sql: Sql): Promise<string | undefined> {
  const [row] = await sql<{ id: string }[]>`
    select id from escalation_policies where customer_id = ${teamId} order by id limit 1`
  return row?.id
}

/** Leaves out a level that only the operator's own mail has, whose outages would alert twice. */
export const listLevelsWithoutTeam = (sql: Sql) => sql<{ id: string }[]>`
  select id from service_levels level
  where team_policy_id is null and coalesce((
    select bool_or(c.id <> ${ownCustomerId}) from customers c
    where c.service_level_id = level.id and c.deleted_at is null), true)
  order by id`

export const listTeamPoliciesOfLevels = (sql: Sql) =>
  sql<{ team_policy_id: string | null }[]>`select team_policy_id from service_levels`
