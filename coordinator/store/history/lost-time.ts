/**
 * The time whose results a restore has lost: from the backup to the first test that the probes still had.
 * They keep every result that was not acknowledged, so nothing after that test is missing.
 */
import type { Part, Sql } from '../db/connection.ts'

/**
 * The rows of `restores` that lost results of this monitor. A backup of a stopped coordinator is complete
 * unless that ran again, which shows as a whole interval without a result.
 */
const lossesOf = (sql: Sql, customerId: Part, monitorId: Part): Part => sql`
  restores loss where loss.lost_until > loss.backup_at and (loss.was_running
    or loss.lost_until - loss.backup_at > (select own.period_s * interval '1.1 seconds' from monitors own
      where own.customer_id = ${customerId} and own.id = ${monitorId}))`

/** A JSON array of spans, which may overlap. */
export const lostSpans = (sql: Sql, customerId: Part, monitorId: Part): Part => sql`(
  select coalesce(jsonb_agg(jsonb_build_object(
    'start_ms', floor(extract(epoch from loss.backup_at) * 1000),
    'end_ms', floor(extract(epoch from loss.lost_until) * 1000))), '[]')
  from ${lossesOf(sql, customerId, monitorId)})`

/** For a row `i` of `incidents`. */
export const lostSpansOfIncident = (sql: Sql): Part => lostSpans(sql, sql`i.customer_id`, sql`i.monitor_id`)

/** The last pass before `incidents i`, unless lost time followed it, as in core/history/outage.ts. */
export const boundingPass = (sql: Sql): Part => sql`
  case when not exists (select from ${lossesOf(sql, sql`i.customer_id`, sql`i.monitor_id`)}
    and loss.backup_at < i.since_at and loss.lost_until > i.last_good_at) then i.last_good_at end`

/**
 * `startsMs`: of tests whose results have come late, by the database's clock. A probe that was offline has
 * also kept the time that others have lost, so each of `kept_since` must deliver before the time ends.
 */
export async function shortenLostTime(sql: Sql, probeId: string, startsMs: readonly number[]): Promise<void> {
  if (startsMs.length === 0) return
  const first = sql`(
    select min(to_timestamp(ms / 1000)) from unnest(${[...startsMs]}::float8[]) ms
    where to_timestamp(ms / 1000) >= backup_at)`
  await sql`
    update restores set
      kept_since = jsonb_set(kept_since, array[${probeId}::text], to_jsonb(${first}), false),
      lost_until = least(lost_until, greatest(${first}, (
        select max(value::timestamptz) from jsonb_each_text(kept_since) where key <> ${probeId})))
    where ${first} < case when kept_since = '{}' then lost_until
      else (kept_since->>${probeId}::text)::timestamptz end`
}
