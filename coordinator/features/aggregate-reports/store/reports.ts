/** The stored reports. Their domain must be locked to change them. */

import type { Part, Sql } from '../../../store/db/connection.ts'
import { olderThan, type Paging } from '../../../store/db/listing.ts'
import { type Copy, rankOf } from '../core/admit.ts'
import type { ReceivedReport } from '../core/day.ts'
import { type AggregateReport, dayOf, historyHours, type Signed } from '../core/report.ts'
import type { DomainKey } from './domains.ts'

export type DayKey = { domain_id: string; day: string }

export const keyOfDay = ({ domain_id, day }: DayKey): string => `${domain_id} ${day}`

export type StoredReport = ReceivedReport & DayKey & { id: string; stored_ms: number }
export type StoredCopy = Copy & { id: string; domain_id: string }
export type NewReport = AggregateReport &
  Signed & { id: string; received_ms: number; owner: DomainKey; is_own: boolean }

/** The reports `a` of these days. */
const ofDays = (sql: Sql, days: readonly DayKey[]): Part => sql`
  unnest(${days.map(({ domain_id }) => domain_id)}::uuid[], ${days.map(({ day }) => day)}::text[])
    as w (domain_id, day)
  cross join lateral (
    select * from aggregate_reports where domain_id = w.domain_id and day = w.day::date offset 0) a`

const copyColumns = (sql: Sql): Part => sql`
  a.id, a.domain_id, a.kind, a.reporter, a.report_id, a.begin_at as begin_ms, a.end_at as end_ms, a.records,
  a.signer`

/** History is measured by arrival, because a stranger can date reports as it likes. */
const columns = (sql: Sql): Part => sql`
  ${copyColumns(sql)}, a.day, a.organization, a.policy, a.skipped_records, a.total, a.passed, a.rows,
  a.received_at as received_ms, a.stored_at as stored_ms,
  (select name from report_domains where id = a.domain_id) as domain,
  case when a.signer is null then 'unauthenticated'
    when a.received_at - ${historyHours} * interval '1 hour' >= (
      select min(received_at) from aggregate_reports where domain_id = a.domain_id and signer = a.signer)
    then 'established' else 'new' end as trust`

export const readCopies = (sql: Sql, days: readonly DayKey[]): Promise<StoredCopy[]> =>
  sql<StoredCopy[]>`select ${copyColumns(sql)} from ${ofDays(sql, days)}`

export const readReports = (sql: Sql, days: readonly DayKey[]): Promise<StoredReport[]> =>
  sql<StoredReport[]>`select ${columns(sql)} from ${ofDays(sql, days)}`

const recordsPerPage = 20_000

/** A page ends with the report that brings it to `recordsPerPage`. */
export async function shortenPage(sql: Sql, domainId: string, paging: Paging): Promise<Paging> {
  const fitting = await sql`
    select from (
      select sum(records) over (order by id desc) - records as before from aggregate_reports
      where domain_id = ${domainId} and ${olderThan(sql, paging)} order by id desc limit ${paging.limit}) a
    where before < ${recordsPerPage}`
  return { ...paging, limit: Math.max(1, fitting.length) }
}

export const listReports = (sql: Sql, domainId: string, paging: Paging): Promise<StoredReport[]> =>
  sql<StoredReport[]>`
    select ${columns(sql)} from aggregate_reports a
    where a.domain_id = ${domainId} and ${olderThan(sql, paging, 'a.id')}
    order by a.id desc limit ${paging.limit + 1}`

export async function deleteCopies(sql: Sql, copies: readonly StoredCopy[]): Promise<void> {
  if (copies.length === 0) return
  await sql`
    delete from aggregate_reports where (domain_id, id) in (select * from unnest(
      ${copies.map(({ domain_id }) => domain_id)}::uuid[], ${copies.map(({ id }) => id)}::uuid[]))`
}

const insertedAtOnce = 1000

export async function insertReports(sql: Sql, reports: readonly NewReport[]): Promise<void> {
  for (let start = 0; start < reports.length; start += insertedAtOnce) {
    const some = reports.slice(start, start + insertedAtOnce).map(({ owner, ...report }) => ({
      ...report,
      customer_id: owner.customer_id,
      domain_id: owner.id,
      day: dayOf(report),
      rank: rankOf(report),
    }))
    await sql`
      insert into aggregate_reports (customer_id, domain_id, id, day, kind, reporter, organization, report_id,
        begin_at, end_at, signer, rank, received_at, policy, records, skipped_records, total, passed, rows,
        is_own)
      select customer_id, domain_id, id, day, kind, reporter, organization, report_id,
        to_timestamp(begin_ms / 1000), to_timestamp(end_ms / 1000), signer, rank,
        to_timestamp(received_ms / 1000), policy, records, skipped_records, total, passed, rows, is_own
      from json_to_recordset(${JSON.stringify(some)}::text::json) as n (customer_id uuid, domain_id uuid,
        id uuid, day date, kind text, reporter text, organization text, report_id text, begin_ms float8,
        end_ms float8, signer text, rank int, received_ms float8, policy text, records int,
        skipped_records int, total bigint, passed bigint, rows json, is_own bool)`
  }
}
