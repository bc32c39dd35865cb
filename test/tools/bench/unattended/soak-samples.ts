/** Everything that must not keep growing while an installation runs. */
import { globSync, readdirSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { Sql } from '../../../../coordinator/store/db/connection.ts'
import { readOrNothing } from '../../../support/processes.ts'
import { family } from '../memory.ts'
import type { Installation } from './installation.ts'
import type { OpenDashboard } from './open-dashboard.ts'
import { askProbeStore } from './probe-store.ts'

/** `noise`: a rise within a third of the run that means nothing. */
export type Sample = { name: string; value: number; noise: number }

const megabytes = (name: string, bytes: number, noise: number): Sample => ({
  name: `${name} (MB)`,
  value: bytes / 1e6,
  noise,
})
const count = (name: string, value: number, noise = 2): Sample => ({ name, value, noise })

/** Without shared memory and mapped files, which the kernel can take back or which have a fixed size. */
const residentBytes = (pids: readonly number[]): number =>
  pids.reduce(
    (sum, pid) =>
      sum + 1024 * Number(/RssAnon:\s*(\d+)/.exec(readOrNothing(`/proc/${pid}/status`))?.[1] ?? 0),
    0,
  )

export function sampleProcesses({ served, probes }: Installation, heapFolder: string): Sample[] {
  const children = family(served.pid)
  const named = (part: string) =>
    children.filter((pid) => readOrNothing(`/proc/${pid}/cmdline`).includes(part))
  const pids = { coordinator: served.pid, 'built-in probe': named('probe-program')[0], probe: probes[0]?.pid }
  const ofNode = Object.entries(pids).flatMap(([name, pid = 0]) => [
    megabytes(`${name}: heap`, Number(readOrNothing(join(heapFolder, String(pid)))), 0.3),
    megabytes(`${name}: resident`, residentBytes([pid]), 3),
    count(`${name}: file descriptors`, readdirSync(`/proc/${pid}/fd`).length),
  ])
  const established = readOrNothing(`/proc/${served.pid}/net/tcp`).match(/:[0-9A-F]{4} 01 /g) ?? []
  return [
    ...ofNode,
    megabytes('PostgreSQL: resident', residentBytes(named('postgres')), 3),
    count('serve: processes', children.length, 1),
    count('serve: TCP connections', established.length),
  ]
}

/** The journal keeps a day of tests, so `year` checks that. */
export const sampleProbeFiles = ({ probeFolders }: Installation): Sample[] =>
  probeFolders.flatMap((folder) => {
    const files = globSync(join(folder, '**/*')).filter((file) => basename(file) !== 'probe.sqlite')
    const bytes = files.reduce((sum, file) => sum + (statSync(file, { throwIfNoEntry: false })?.size ?? 0), 0)
    const stored = askProbeStore(
      folder,
      "select sum(pgsize) from dbstat where name not in (select name from sqlite_schema where tbl_name = 'tests')",
    )
    return megabytes(`${basename(folder)}: files without the journal`, bytes + stored, 0.1)
  })

/** These keep their rows for days or for ever (docs/operation/sizing.md). `year` checks that they end. */
const history = [
  ...['results_until', 'result_shapes', 'rollups', 'late_returns', 'missing_messages'],
  ...['incidents', 'incident_events', 'escalations', 'pages', 'phone_links', 'audit_log'],
  ...['jobs', 'control_trips', 'overdues', 'probe_failures', 'route_tests', 'assignments'],
  ...['aggregate_reports', 'report_days'],
]

export async function sampleDatabase(sql: Sql): Promise<Sample[]> {
  const relations = await sql<{ name: string; bytes: number }[]>`
    select c.relname as name,
      (case when i.indrelid is null then pg_table_size(c.oid) else pg_relation_size(c.oid) end)::float8 as bytes
    from pg_class c left join pg_index i on i.indexrelid = c.oid
    where c.relnamespace = 'public'::regnamespace and c.relkind in ('r', 'i')
      and coalesce(i.indrelid, c.oid)::regclass::text !~ ${`^(compact_)?(${history.join('|')})(_[0-9]+)?$`}`
  const sessions = await sql`select from pg_stat_activity where backend_type = 'client backend'`
  return [
    ...relations.map(({ name, bytes }) => megabytes(`relation ${name}`, bytes, 0.04)),
    count('PostgreSQL: connections', sessions.length, 1),
  ]
}

export async function sampleBrowser(dashboard: OpenDashboard): Promise<Sample[]> {
  const { heap, nodes, listeners, renderers } = await dashboard.measure()
  return [
    megabytes('browser tab: heap', heap, 0.3),
    megabytes('browser tab: resident', residentBytes(renderers), 5),
    count('browser tab: elements', nodes, 200),
    count('browser tab: listeners', listeners, 20),
  ]
}
