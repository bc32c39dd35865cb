/** Counts attempts across all coordinators. */
import type { AttemptLimit } from '../../core/access/passwords.ts'
import type { Sql } from '../db/connection.ts'

/** False if none is left. A refused attempt is not counted. */
export async function takeAttempt(sql: Sql, name: string, { burst, everyS }: AttemptLimit): Promise<boolean> {
  const { count } = await sql`
    insert into sign_in_attempts as a values (${name}, now() + ${everyS} * interval '1 second')
    on conflict (name) do update set full_at = greatest(a.full_at, now()) + ${everyS} * interval '1 second'
    where a.full_at <= now() + ${(burst - 1) * everyS} * interval '1 second'`
  return count > 0
}

export async function clearAttempts(sql: Sql, name: string): Promise<void> {
  await sql`delete from sign_in_attempts where name = ${name}`
}
