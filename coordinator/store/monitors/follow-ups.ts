/** The reply history of monitors with follow-up tests, and which of them can be tested early. */
import { type Reply, type ReplyHistory, repliesRead } from '../../core/monitors/reply-history.ts'
import type { Part, Sql } from '../db/connection.ts'
import { latestOfMonitor } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'
import { ofTarget } from './monitor-columns.ts'

type Monitor = { customer_id: string; id: string }

export async function readReplyHistory(sql: Sql, monitor: Monitor): Promise<ReplyHistory> {
  const generation = sql`(select target_generation from monitors where id = ${monitor.id})`
  const passed = sql`${isPassed(sql, 'r')} and r.rtt_ms is not null and ${ofTarget(sql, sql`r`, generation)}`
  const read = async (count: number, where: Part): Promise<Reply[]> => {
    const rows = await sql<{ rtt_ms: number; detail: Omit<Reply, 'rtt_ms'> }[]>`
      select rtt_ms, detail from ${latestOfMonitor(sql, monitor, count, where)} r`
    return rows.map(({ rtt_ms, detail }) => ({ ...detail, rtt_ms }))
  }
  const [scheduled, newest] = await Promise.all([
    read(repliesRead.scheduled, sql`${passed} and r.cause = 'slot'`),
    read(repliesRead.newest, passed),
  ])
  return { scheduled, newest }
}

/** Whether the monitor's probes can send follow-ups. If it has no probes yet, all probes are considered. */
export async function canFollowUp(sql: Sql, monitorId: string | null): Promise<boolean> {
  const able = sql`bool_and(coalesce('follow_ups' = any(capabilities), false))`
  const [row] = await sql<{ can: boolean }[]>`
    select coalesce(${able} filter (where id in (
      select probe_id from assignments
      where monitor_id = ${monitorId} and withdrawn_at is null and last_slot is null)), ${able}, true) as can
    from probes where retired_at is null and connected_at is not null`
  return row?.can ?? true
}

/** False while the monitor is being edited: waiting would deadlock, and the edit triggers an evaluation. */
export async function saveOverdue(
  sql: Sql,
  { customer_id, id }: Monitor,
  overdueS: number,
): Promise<boolean> {
  const { count } = await sql`
    update monitors set overdue_s = ${overdueS}, generation = generation + 1, assign_at = now()
    where id = (
      select id from monitors where customer_id = ${customer_id} and id = ${id}
      for no key update skip locked)`
  return count > 0
}

/** The monitors of a mail system, or those of a domain and of their mail systems. */
export type Related = { customer_id: string } & ({ mail_system_id: string } | { domain_id: string })

/** The locations of healthy related monitors that were not asked for a confirmation within `restMs`. */
export async function listRestedLocations(sql: Sql, related: Related, restMs: number) {
  const { customer_id } = related
  const ofDomain = (domainId: string) => sql`
    from domain_monitors d join monitors o on o.customer_id = d.customer_id and o.id = d.monitor_id
    where d.domain_id = ${domainId}`
  const isRelated =
    'domain_id' in related
      ? sql`(m.id in (select o.id ${ofDomain(related.domain_id)})
          or m.mail_system_id in (select o.mail_system_id ${ofDomain(related.domain_id)}))`
      : sql`m.mail_system_id = ${related.mail_system_id}`
  // Several checks of one server fail at the same time, and the others must see the first one's requests.
  const key = 'domain_id' in related ? related.domain_id : related.mail_system_id
  await sql`select pg_advisory_xact_lock(hashtext('early tests'), hashtext(${key}))`
  return await sql<{ customer_id: string; monitor_id: string; probe_id: string }[]>`
    select a.customer_id, a.monitor_id, a.probe_id from monitors m
    join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
    join assignments a on a.customer_id = m.customer_id and a.monitor_id = m.id and a.withdrawn_at is null
      and a.last_slot is null
    where m.customer_id = ${customer_id} and ${isRelated} and m.follow_up and m.pause is null
      and s.decision in ('up', 'slow') and not exists (
        select from jobs j where j.probe_id = a.probe_id and j.monitor_id = m.id and j.cause = 'confirm'
          and j.created_at > now() - ${restMs} * interval '1 ms')`
}
