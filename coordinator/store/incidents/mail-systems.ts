import type { Member } from '../../core/monitors/mail-system.ts'
import { type Key, rowsFor, tableOf } from '../db/batch.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import { locationOf, newestResults, startedSince } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'
import type { Tables } from '../tables.ts'

/** Each system's monitors that are not paused, sorted by name. */
export async function readMembers(
  sql: Sql,
  systemIds: readonly string[],
): Promise<(systemId: string) => Member[]> {
  const ids = [...new Set(systemIds)]
  const ms = (time: Part) => sql`floor(extract(epoch from ${time}) * 1000)`
  const passed = sql`${startedSince(sql, sql`now() - interval '2 days'`)}
    and (${isPassed(sql, 'r')} or (m.accept_echo and r.outcome = 'echo'))`
  return await rowsFor(
    ids,
    () => sql<(Member & { place: number })[]>`
      select w.place, m.id as monitor_id, m.name, m.kind, m.target,
        (select decision from monitor_states where customer_id = m.customer_id and monitor_id = m.id),
        (select max(r.started_at + ${clockCorrection(sql, 'r')})
          from probes p cross join lateral ${newestResults(sql, locationOf(sql, 'm', 'p'), 1, passed)} r)
          as passed_ms,
        (select jsonb_build_object('kind', i.kind, 'cause', i.cause, 'since_ms', ${ms(sql`i.since_at`)},
            'down_ms', ${ms(sql`i.down_at`)})
          from incidents i
          where i.customer_id = m.customer_id and i.monitor_id = m.id and i.resolved_at is null) as incident
      from ${tableOf(sql, ids, { id: ['uuid', (id) => id] })}
      join mail_systems y on y.id = w.id
      join monitors m on m.customer_id = y.customer_id and m.mail_system_id = y.id
      where m.deleted_at is null and m.pause is null
      order by m.name, m.id`,
  )
}

/** The locations of the monitors whose open incidents have joined the escalations of these. */
export async function joinedLocations(sql: Sql, incidents: readonly Key[]) {
  if (incidents.length === 0) return []
  return await sql<Pick<Tables['assignments'], 'customer_id' | 'monitor_id' | 'probe_id'>[]>`
    select distinct a.customer_id, a.monitor_id, a.probe_id
    from unnest(${[...new Set(incidents.map(({ customer_id }) => customer_id))]}::uuid[]) as w (customer_id)
    cross join lateral (
      select * from escalations where owner_id = w.customer_id and is_live
        and progress->>'joined' = any(${incidents.map(({ id }) => id)}::text[]) offset 0) e
    cross join lateral (
      select from incidents
      where customer_id = e.customer_id and id = e.subject_id and resolved_at is null offset 0) i
    cross join lateral (
      select * from assignments
      where customer_id = e.customer_id and monitor_id = e.monitor_id and withdrawn_at is null
        and last_slot is null offset 0) a`
}
