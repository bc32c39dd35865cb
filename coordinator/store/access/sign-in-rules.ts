import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import type { Tables } from '../tables.ts'

type Rules = Pick<Tables['sign_in_rules'], 'require_second_factor'>

export const readSignInRules = async (sql: Sql): Promise<Rules> =>
  only(await sql<Rules[]>`select require_second_factor from sign_in_rules`)

export async function saveSignInRules(sql: Sql, rules: Rules): Promise<void> {
  await sql`update sign_in_rules set ${sql(rules)}`
}

/** A random value that never changes. */
export const readSignInSeed = async (sql: Sql): Promise<string> =>
  only(await sql<Pick<Tables['sign_in_rules'], 'seed'>[]>`select seed from sign_in_rules`).seed
