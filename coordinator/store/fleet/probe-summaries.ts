/** What a probe's summary needs besides its checks. Nothing here grows with the number of monitors. */
import type { WarningKind } from '../../core/warnings/kinds.ts'
import type { Sql } from '../db/connection.ts'
import { olderThan, type Paging } from '../db/listing.ts'
import type { Tables } from '../tables.ts'
import { type StoredWarning, columns as warningColumns } from '../warnings/warnings.ts'
import type { DayFigures } from './probe-figures.ts'
import { isDrained } from './probes.ts'

export type SummaryRow = Pick<
  Tables['probes'],
  | 'id'
  | 'name'
  | 'region'
  | 'version'
  | 'last_seen_at'
  | 'drained_until'
  | 'needs_new_token'
  | 'contradicted'
  | 'monitors_held'
> & {
  monitors: number | null
  failing_monitors: number | null
  last_day: DayFigures | null
  counted_at: number | null
}

const summaryRows = (sql: Sql) => sql`
  select id, name, region, version, last_seen_at, needs_new_token, contradicted, monitors_held,
    case when ${isDrained(sql)} then drained_until end as drained_until,
    f.monitors, f.failing_monitors, f.last_day, f.counted_at
  from probes left join probe_figures f on f.probe_id = id`

export const listSummaryRows = (sql: Sql, paging: Paging) => sql<SummaryRow[]>`
  ${summaryRows(sql)} where ${olderThan(sql, paging)} order by id desc limit ${paging.limit + 1}`

export const findSummaryRow = async (sql: Sql, id: string): Promise<SummaryRow | undefined> =>
  (await sql<SummaryRow[]>`${summaryRows(sql)} where id = ${id}`)[0]

/** The probes' open warnings whose cause is still there. The conditions match `findings_of_installation`. */
export const listObservedWarnings = (sql: Sql, kinds: readonly WarningKind[]) => sql<StoredWarning[]>`
  select ${warningColumns(sql)} from findings f
  where monitor_id is null and reporter_id is null and destination_id is null and closed_at is null
    and kind = any(${[...kinds]}::text[]) and pending_seen_at is null and unobserved_since is null
  order by id`
