/**
 * The role for the coordinator's own work across all customers. It has the privileges of `mailscout_app`, and
 * the planner optimizes its `using (true)` policy away. BYPASSRLS would do the same, but hosted databases
 * forbid it.
 *
 * This is not a migration, because an upgrade must also succeed where we may not create a role.
 */
import type { Logger } from '../../../common/log.ts'
import type { Sql, SqlPool } from './connection.ts'
import { only } from './listing.ts'
import { lockMigrations } from './migrate.ts'
import { appRole, ownerRole } from './roles.ts'

export const serverRole = 'mailscout_server'

/** Returns the name of the role to use. */
export async function prepareServerRole(pool: SqlPool, logger: Logger): Promise<string> {
  if (!(await isUsable(pool))) {
    const { user } = only(await pool<{ user: string }[]>`select quote_ident(session_user) as user`)
    const statements = [
      `create role ${serverRole} nologin`,
      `grant ${appRole} to ${serverRole}`,
      `grant ${serverRole} to ${user}`,
    ]
    // Errors are ignored, as another coordinator may have run these already. The outcome is checked below.
    for (const statement of statements) await pool.unsafe(statement).catch(() => {})
    if (!(await isUsable(pool))) {
      logger.warn(`large lists are slower until the database's administrator runs: ${statements.join('; ')}`)
      return appRole
    }
  }
  await pool.begin(addPolicies)
  return serverRole
}

const isUsable = (pool: SqlPool): Promise<boolean> =>
  pool
    .begin(async (sql) => {
      await sql`set local role ${sql(serverRole)}`
      return (await sql`select where pg_has_role(${appRole}, 'USAGE')`).length > 0
    })
    .catch(() => false)

async function addPolicies(sql: Sql): Promise<void> {
  await lockMigrations(sql)
  await sql`set local role ${sql(ownerRole)}`
  const tables = await sql<{ name: string }[]>`
    select relname::text as name from pg_class c
    where pg_get_userbyid(relowner) = ${ownerRole} and relrowsecurity and not relispartition
      and not exists (select from pg_policy where polrelid = c.oid and polname = 'server')`
  for (const { name } of tables)
    await sql`create policy server on ${sql(name)} to ${sql(serverRole)} using (true)`
}
