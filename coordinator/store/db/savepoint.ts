import type { Sql } from './connection.ts'

/** Keeps the transaction usable if `work` violates a constraint. */
export async function withSavepoint(sql: Sql, work: () => Promise<void>): Promise<void> {
  await sql`savepoint attempt`
  try {
    await work()
  } catch (error) {
    await sql`rollback to savepoint attempt`
    throw error
  }
  await sql`release savepoint attempt`
}
