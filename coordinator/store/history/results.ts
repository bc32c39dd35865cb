/** Reads results for display, each with its late return if there was one. */

import type { Outcome, ResultDetail, Stage } from '../../../common/wire/results.ts'
import { expiredCertificate } from '../../core/evaluation/self-checks/record.ts'
import type { TestEvidence } from '../../core/incidents/failure-table.ts'
import { type Key, keyTable } from '../db/batch.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { mailKindList } from '../monitors/mail-kinds.ts'
import type { Tables } from '../tables.ts'
import { latestOfMonitor, resultById } from './result-rows.ts'

export type ResultRow = Pick<
  Tables['full_results'],
  | 'id'
  | 'customer_id'
  | 'monitor_id'
  | 'probe_id'
  | 'region'
  | 'cause'
  | 'attempt'
  | 'slot_at'
  | 'started_at'
  | 'sent_at'
  | 'returned_at'
  | 'rtt_ms'
  | 'stamp_at'
  | 'clock_offset_ms'
> &
  Narrowed<Tables['full_results'], { outcome: Outcome; stages: Stage[]; detail: ResultDetail }> & {
    generation: number
    late_returned_at: number | null
    late_rtt_ms: number | null
  }

const columns = (sql: Sql) => sql`
  r.id, r.customer_id, r.monitor_id, r.probe_id, r.region, r.cause, r.attempt, r.slot_at, r.started_at,
  r.sent_at, r.returned_at, r.outcome, r.rtt_ms, r.stages, r.stamp_at, r.clock_offset_ms,
  late.returned_at as late_returned_at, late.rtt_ms as late_rtt_ms, r.detail,
  coalesce(r.generation, 1) as generation`

/** `isPass` of core/evaluation/verdict.ts for a row of `results` or `route_tests`. */
export const isPassed = (sql: Sql, row: string): Part => sql`${sql(row)}.outcome in ('ok', 'slow')`

/** Whether this `results` row skipped its login after a failed one (core/evaluation/logins.ts). */
export const isBackedOff = (sql: Sql, row: string): Part =>
  sql`(${sql(row)}.outcome = 'not_run' and ${sql(row)}.detail @> '{"login_skipped": "backoff"}')`

/**
 * The failed stage of a `results` row, as in `OwnTest`. A self-signed certificate may come from TLS
 * interception at the probe, so its expiry proves no server fault. Neither does an expiry that only a fast
 * probe clock sees.
 */
export const failedStage = (sql: Sql): Part => sql`
  case when r.outcome = 'tls'
    and (r.detail#>>'{certificate,valid_until}')::float8
      < extract(epoch from least(r.started_at, r.ingested_at)) * 1000
    and r.detail#>>'{certificate,issuer}' <> r.detail#>>'{certificate,subject}'
  then ${expiredCertificate} else r.detail->>'stage' end`

const joinLate = (sql: Sql) =>
  sql`left join late_returns late on late.customer_id = r.customer_id and late.test_id = r.id`

/** The pagination cursor. The id breaks ties between equal start times. */
export type ResultsBefore = { started_at: number; id: string }

/**
 * One monitor's results, newest start first, up to `limit` + 1. They are read per probe through the index, so
 * the cost grows with the number of probes, not of results.
 */
export async function listResults(
  sql: Sql,
  monitor: { customer_id: string; id: string },
  query: { sinceMs: number | undefined; before: ResultsBefore | undefined; limit: number },
): Promise<ResultRow[]> {
  const { sinceMs, before, limit } = query
  const since = sinceMs === undefined ? sql`true` : sql`started_at >= ${sinceMs}`
  const older =
    before === undefined
      ? sql`true`
      : sql`started_at <= ${before.started_at}
        and (started_at, id) < (${before.started_at}::timestamptz, ${before.id}::uuid)`
  return sql<ResultRow[]>`
    select ${columns(sql)}
    from ${latestOfMonitor(sql, monitor, limit + 1, sql`${since} and ${older}`)} r
    ${joinLate(sql)}
    order by r.started_at desc, r.id desc`
}

export type ResultKey = { customer_id: string; id: string }

export async function findResults(sql: Sql, whose: Whose, keys: ResultKey[]): Promise<ResultRow[]> {
  return sql<ResultRow[]>`
    select ${columns(sql)}
    from unnest(${keys.map((key) => key.customer_id)}::uuid[], ${keys.map((key) => key.id)}::uuid[])
      as wanted (customer_id, id)
    cross join lateral ${resultById(sql, sql`wanted.customer_id`, sql`wanted.id`)} r
    ${joinLate(sql)}
    where ${ofCustomer(sql, whose, 'r.customer_id')}`
}

export type DatedEvidence = TestEvidence & { id: string; started_ms: number }

/** The inputs of diagnoses. flow/incidents/cause.ts adds the `legs` of a late return. */
export async function readTestEvidence(
  sql: Sql,
  tests: readonly Key[],
): Promise<(customerId: string, testId: string) => DatedEvidence | undefined> {
  if (tests.length === 0) return () => undefined
  const rows = await sql<
    (Omit<DatedEvidence, 'late'> & { customer_id: string; late_rtt_ms: number | null })[]
  >`
    select r.customer_id, r.id, r.started_at as started_ms, r.outcome, r.detail, r.rtt_ms,
      (select rtt_ms from late_returns where customer_id = r.customer_id and test_id = r.id) as late_rtt_ms,
      (select case when kind = 'mailbox' then kind when kind not in ${mailKindList(sql)} then upper(kind) end
        from monitors where customer_id = r.customer_id and id = r.monitor_id) as service,
      (select accept_echo from monitors where customer_id = r.customer_id and id = r.monitor_id)
        as accepts_echo
    from ${keyTable(sql, tests)}
    cross join lateral ${resultById(sql, sql`w.customer_id`, sql`w.id`)} r`
  // Probes choose the ids, so two customers may have the same.
  const found = new Map(
    rows.map(({ customer_id, late_rtt_ms, ...test }) => {
      const late = late_rtt_ms === null ? null : { rtt_ms: late_rtt_ms, legs: null }
      return [customer_id + test.id, { ...test, late }]
    }),
  )
  return (customerId, testId) => found.get(customerId + testId)
}
