import type { Member } from '../../core/monitors/mail-system.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import { locationOf, newestResults } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'
import type { Tables } from '../tables.ts'

/** The system's monitors that are not paused, sorted by name. */
export async function readMembers(sql: Sql, customerId: string, systemId: string): Promise<Member[]> {
  const ms = (time: Part) => sql`floor(extract(epoch from ${time}) * 1000)`
  const passed = sql`r.started_at > now() - interval '2 days'
    and (${isPassed(sql, 'r')} or (m.accept_echo and r.outcome = 'echo'))`
  return sql<Member[]>`
    select m.id as monitor_id, m.name, m.kind, m.target, s.decision,
      (select max(r.started_at + ${clockCorrection(sql, 'r')})
        from probes p cross join lateral ${newestResults(sql, locationOf(sql, 'm', 'p'), 1, passed)} r)
        as passed_ms,
      case when i.id is not null then jsonb_build_object('kind', i.kind, 'cause', i.cause,
        'since_ms', ${ms(sql`i.since_at`)}, 'down_ms', ${ms(sql`i.down_at`)}) end as incident
    from monitors m
    join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
    left join incidents i
      on i.customer_id = m.customer_id and i.monitor_id = m.id and i.resolved_at is null
    where m.customer_id = ${customerId} and m.mail_system_id = ${systemId} and m.deleted_at is null
      and m.pause is null
    order by m.name, m.id`
}

/** The monitors whose open incidents have joined this incident's escalation. */
export async function joinedMonitors(sql: Sql, customerId: string, incidentId: string): Promise<string[]> {
  const rows = await sql<Pick<Tables['escalations'], 'monitor_id'>[]>`
    select e.monitor_id from escalations e
    join incidents i on i.customer_id = e.customer_id and i.id = e.subject_id
    where e.owner_id = ${customerId} and e.is_live and e.progress->>'joined' = ${incidentId}
      and i.resolved_at is null`
  return rows.map(({ monitor_id }) => monitor_id)
}
