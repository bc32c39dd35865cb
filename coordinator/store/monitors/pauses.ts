import type { Signature } from '../../core/access/signature.ts'
import type { Span } from '../../core/time/spans.ts'
import type { Sql } from '../db/connection.ts'
import { eachMonitor } from '../db/listing.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { monitorName } from '../queues/names.ts'
import type { Tables } from '../tables.ts'
import { closeWarnings } from '../warnings/warnings.ts'

export type MonitorKey = Pick<Tables['monitors'], 'customer_id' | 'id'>
/** `with_suspension`: only its customer's suspension keeps the monitor from running. */
export type Pause = Signature & { since_ms: number; with_customer: boolean; with_suspension?: true }

/** A monitor that is already paused keeps its original start time. */
export async function beginPause(
  sql: Sql,
  { customer_id, id }: MonitorKey,
  pause: Pause,
  untilMs: number | null,
): Promise<void> {
  await sql`
    update monitors set resume_at = ${untilMs}, assign_at = now(),
      pause = ${sql.json(pause)}::jsonb
        || jsonb_strip_nulls(jsonb_build_object('since_ms', pause->'since_ms'))
    where customer_id = ${customer_id} and id = ${id}`
  await closeWarnings(sql, [id], 'monitor_paused')
}

/** False if it was not paused. */
export async function endPause(sql: Sql, { customer_id, id }: MonitorKey): Promise<boolean> {
  const paused = sql`customer_id = ${customer_id} and id = ${id} and pause is not null`
  await sql`
    insert into pauses (customer_id, monitor_id, start_at, end_at)
    select customer_id, id, to_timestamp((pause->>'since_ms')::float8 / 1000), clock_timestamp()
    from monitors where ${paused}`
  const { count } = await sql`
    update monitors set pause = null, resume_at = null, assign_at = now(), generation = generation + 1
    where ${paused}`
  return count > 0
}

export const pausesToEnd: DueRows = {
  queue: 'pauses',
  table: 'monitors',
  alias: 'm',
  column: 'resume_at',
  key: (sql) => sql`m.id`,
  nameOf: monitorName,
  isCalendarTime: true,
}

export const claimDuePauses = (sql: Sql, { inTurn }: Selection): Promise<MonitorKey[]> =>
  inTurn(
    (isDue) => sql<(MonitorKey & { resume_at: number })[]>`
      select customer_id, id, resume_at from monitors m where ${isDue}
      order by resume_at limit 1 for no key update skip locked`,
    (row) => row.resume_at,
  )

export const pausesSince = (sql: Sql, monitors: readonly MonitorKey[], fromMs: number) =>
  sql<(Span & { monitor_id: string })[]>`
    select monitor_id, start_at as start_ms, end_at as end_ms
    from ${eachMonitor(sql, monitors)} join pauses p on (p.customer_id, p.monitor_id) = (m.customer_id, m.id)
    where end_at > ${fromMs}`
