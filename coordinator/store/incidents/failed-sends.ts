/** The tests around an outage's start that the server turned away, whether they have ended or still run. */
import type { FailedSend } from '../../core/history/outage-start.ts'
import { monitorTable, type OfMonitor, rowsFor } from '../db/batch.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import { startedSince } from '../history/result-rows.ts'

export type Onset = OfMonitor & { since_ms: number; timeout_s: number; probe_ids: readonly string[] }

/** Of each location. Tests overlap, but only a few can be running at the start. */
const testsRead = 5

/** When a `FailedAttempt` in the detail of a result `r` started, by its probe's clock. Null without one. */
export const attemptStart = (sql: Sql, attempt: Part): Part =>
  sql`case when ${attempt} is not null then to_timestamp(
    least((${attempt}->>'started_at')::float8 / 1000, extract(epoch from r.finished_at))) end`

export function readFailedSends(sql: Sql, onsets: readonly Onset[]) {
  const asked = monitorTable(sql, onsets, {
    from_ms: ['float8', ({ since_ms, timeout_s }) => since_ms - timeout_s * 1000],
    timeout_s: ['int', ({ timeout_s }) => timeout_s],
    probe_ids: ['text', ({ probe_ids }) => probe_ids.join('_')],
  })
  const atLocation = sql`r.customer_id = w.customer_id and r.monitor_id = w.monitor_id and r.probe_id = p.id`
  const attempt = sql`(r.detail->'last_failed_attempt')`
  const offset = clockCorrection(sql, 'p')
  return rowsFor(
    onsets,
    () => sql<(FailedSend & { place: number })[]>`
      select w.place, p.id as probe_id, sends.* from ${asked}
      cross join lateral unnest(string_to_array(w.probe_ids, '_')::uuid[]) as v (id)
      cross join lateral (select id, clock_offset_ms from probes where id = v.id offset 0) p
      cross join lateral (
        (select r.failure->>'outcome' as outcome, r.started_at + ${offset} as from_ms, now() as until_ms
          from failed_attempts r
          where ${atLocation} and r.started_at + ${offset} > now() - w.timeout_s * interval '1 second')
        union all
        (select ${attempt}->>'outcome', r.started_at + ${clockCorrection(sql, 'r')},
            ${attemptStart(sql, attempt)} + ${clockCorrection(sql, 'r')}
          from full_results r
          where ${atLocation} and ${attempt} is not null
            and ${startedSince(sql, sql`to_timestamp(w.from_ms / 1000) - ${offset}`)}
          order by r.started_at limit ${testsRead})) sends`,
  )
}
