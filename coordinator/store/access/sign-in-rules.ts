import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'

type Rules = { require_second_factor: boolean }

export const readSignInRules = async (sql: Sql): Promise<Rules> =>
  only(await sql<Rules[]>`select require_second_factor from sign_in_rules`)

export async function saveSignInRules(sql: Sql, rules: Rules): Promise<void> {
  await sql`update sign_in_rules set ${sql(rules)}`
}

/** A random value that never changes. */
export const readSignInSeed = async (sql: Sql): Promise<string> =>
  only(await sql<{ seed: string }[]>`select seed from sign_in_rules`).seed
