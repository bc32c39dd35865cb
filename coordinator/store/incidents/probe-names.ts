import type { Sql } from '../db/connection.ts'

/** By probe id. */
export async function readProbeNames(sql: Sql, ids: readonly string[]): Promise<Map<string, string>> {
  if (ids.length === 0) return new Map()
  const probes = await sql<{ id: string; name: string }[]>`
    select id, name from probes where id = any(${[...new Set(ids)]}::uuid[])`
  return new Map(probes.map(({ id, name }) => [id, name]))
}
