/** Counting and naming the rows that a deletion affects. */
import { type Consequence, type Effect, namesMax } from '../../contract/deletion.ts'
import type { Part, Sql } from './connection.ts'
import { only } from './listing.ts'

/** Each query selects one column, the name, which may be null. */
export async function readConsequences(
  sql: Sql,
  queries: Partial<Record<Effect, Part>>,
): Promise<Consequence[]> {
  const found: Consequence[] = []
  for (const [effect, query] of Object.entries(queries)) {
    const rows = await sql<Omit<Consequence, 'effect'>[]>`
      with affected (name) as (${query})
      select (select count(*)::int from affected) as count,
        array(select name::text from affected where name is not null order by 1 limit ${namesMax}) as names`
    found.push({ effect: effect as Effect, ...only(rows) })
  }
  return found
}
