/** Reads a running probe's SQLite file. */
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'

/** The first column of the first row. */
export function askProbeStore(folder: string, query: string): number {
  using database = new DatabaseSync(join(folder, 'probe.sqlite'), { readOnly: true, timeout: 5000 })
  return Number(Object.values(database.prepare(query).get() ?? {})[0] ?? 0)
}
