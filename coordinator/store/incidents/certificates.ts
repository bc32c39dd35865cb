import { dayMs, minuteMs } from '../../../common/durations.ts'
import type { CertificateSighting } from '../../core/incidents/certificate-changes.ts'
import type { Sql } from '../db/connection.ts'
import { monitorAt, monitorVersions } from '../history/former-versions.ts'
import { resultsOfMonitor, startedIn } from '../history/result-rows.ts'
import type { ReadIncident } from './incidents.ts'

/** Each monitor costs a day of results. The incident's own comes first. */
export const certificateMonitorsMax = 10

/** What the incident's monitor and the others of its mail system saw, from a day before it began. */
export function listCertificateSightings(sql: Sql, incident: ReadIncident): Promise<CertificateSighting[]> {
  const { customer_id, monitor_id, since_at, opened_at, resolved_at } = incident
  const untilMs = Math.min(opened_at + 5 * minuteMs, resolved_at ?? Number.POSITIVE_INFINITY)
  const results = resultsOfMonitor(
    sql,
    { customer_id, monitor_id: sql`m.id` },
    startedIn(sql, since_at - dayMs, untilMs),
  )
  const then = monitorAt(sql, { customer_id: sql`${customer_id}`, id: sql`ever.id` }, sql`${opened_at}`)
  return sql<CertificateSighting[]>`
    with own as (
      select m.mail_system_id from (select ${monitor_id}::uuid as id) ever cross join lateral ${then} m)
    select m.id as monitor_id, r.detail->>'mx' as host, c.*, min(r.started_at) as first_ms,
      max(r.started_at) as last_ms
    from (
      select m.id from (
        select distinct id from ${monitorVersions(sql)} v
        where customer_id = ${customer_id} and (id = ${monitor_id} or mail_system_id = (table own))) ever
      cross join lateral ${then} m
      where m.id = ${monitor_id} or m.mail_system_id = (table own)
      order by m.id <> ${monitor_id}, m.id limit ${certificateMonitorsMax}) m
    cross join lateral ${results} r
    cross join lateral jsonb_to_record(r.detail->'certificate')
      as c (subject text, issuer text, valid_from float8, valid_until float8)
    where r.detail ?& array['certificate', 'mx'] and not r.detail ? 'relay'
    group by 1, 2, c.subject, c.issuer, c.valid_from, c.valid_until`
}
