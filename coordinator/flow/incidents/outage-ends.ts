import { type OutageEnd, outageEndOf } from '../../core/history/outage-end.ts'
import type { Sql } from '../../store/db/connection.ts'
import { type EndedOutage, readEndTests, saveOutageEnds } from '../../store/incidents/outage-ends.ts'

/** Stores when these outages ended, and returns that by incident id. Later results do not change it. */
export async function recordOutageEnds(
  sql: Sql,
  ended: readonly EndedOutage[],
): Promise<Map<string, OutageEnd>> {
  const rowsOf = await readEndTests(sql, ended)
  const ends = ended.flatMap((outage) => {
    const rows = rowsOf(outage)
    const [first] = rows
    if (first === undefined) return []
    const tests = rows.filter((row) => row.started_ms !== null)
    const { last_fail_ms, first_pass_ms } = outageEndOf(first, tests)
    return { ...outage, last_fail_ms, first_pass_ms: first_pass_ms ?? outage.back_ms ?? null }
  })
  await saveOutageEnds(sql, ends)
  return new Map(ends.map((end) => [end.id, end]))
}
