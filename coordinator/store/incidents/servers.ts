/** The server that an incident's failed tests connected to. */
import type { VoteView } from '../../core/evaluation/evidence.ts'
import { type Contacted, type Server, serverOf } from '../../core/monitors/servers.ts'
import { keyTable, monitorOfRow, monitorTable, type OfMonitor, rowsFor } from '../db/batch.ts'
import type { Sql } from '../db/connection.ts'
import { domainMxOf } from '../domains/domain-mx.ts'
import { resultById, resultsOfMonitor, startedSince } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'

type Voted = { customer_id: string; vantages: readonly VoteView[] }

export async function readServers(
  sql: Sql,
  incidents: readonly Voted[],
): Promise<(incident: Voted) => Server> {
  const failedOf = new Map(
    incidents.map((incident) => [
      incident,
      incident.vantages.flatMap(({ vote, test_id: id }) =>
        vote === 'pass' || id === null ? [] : { customer_id: incident.customer_id, id },
      ),
    ]),
  )
  const tests = [...failedOf.values()].flat()
  const contactedBy = await rowsFor(
    tests,
    () => sql<{ place: number; test: Contacted }[]>`
      select w.place, r.detail || jsonb_build_object('port', coalesce(r.detail->'port', m.target->'port'),
        'domain_mx', case when r.detail ? 'relay' then ${domainMxOf(sql)} end) as test
      from ${keyTable(sql, tests)}
      cross join lateral ${resultById(sql, sql`w.customer_id`, sql`w.id`)} r
      cross join lateral (
        select * from monitors where customer_id = r.customer_id and id = r.monitor_id offset 0) m`,
  )
  return (incident) => serverOf((failedOf.get(incident) ?? []).flatMap(contactedBy).map(({ test }) => test))
}

/** The host that took each monitor's last passed test of the past week, if a probe contacted it itself. */
export function readLastPasses<T extends OfMonitor>(sql: Sql, monitors: readonly T[]) {
  const passed = sql`${isPassed(sql, 'r')} and ${startedSince(sql, sql`now() - interval '7 days'`)}`
  const newest = { order: sql`started_at desc`, count: 1 }
  return rowsFor(
    monitors,
    () => sql<{ place: number; mx: string }[]>`
      select w.place, pass.mx from ${monitorTable(sql, monitors)}
      cross join lateral (
        select detail->>'mx' as mx from ${resultsOfMonitor(sql, monitorOfRow(sql), passed, newest)} r
        where detail ? 'mx' and not detail ? 'relay' order by started_at desc limit 1) pass`,
  )
}
