/** Which domain a monitor belongs to. A domain exists while a monitor sends it mail or checks it. */

import { domainOf } from '../../../common/mail/headers.ts'
import { sendsMail } from '../../../common/monitor-types/kinds.ts'
import type { TargetOf } from '../../../common/wire/assignment.ts'
import type { MonitorSettings } from '../../contract/monitors/monitor-settings.ts'
import type { Tally } from '../../core/domains/tally.ts'
import type { Sql } from '../db/connection.ts'

type Linked = Pick<MonitorSettings, 'kind' | 'target'> & { id: string; customer_id: string }

/** The first check is delayed, so that the monitors are assigned to probes first. */
export async function linkDomains(sql: Sql, monitors: Linked[]): Promise<void> {
  const links = monitors.flatMap(({ id, customer_id, kind, target }) => {
    const { address = '', domain = '' } = target as TargetOf<'smtp'>
    const name = sendsMail(kind) ? domainOf(address).toLowerCase() : domain
    // An address literal has no records.
    return /^[a-z0-9.-]+$/.test(name) ? { id, customer_id, name } : []
  })
  if (links.length === 0) return
  await sql`
    with link as (
      select * from jsonb_to_recordset(${sql.json(links)}) as link (id uuid, customer_id uuid, name text)),
    domain as (
      insert into domains (customer_id, name, due_at)
      select distinct customer_id, name, now() + interval '5 s' from link order by 1, 2
      on conflict (customer_id, name) do update set ask_all = true, repeats = 0,
        due_at = least(domains.due_at, now() + interval '1 minute')
      returning id, customer_id, name)
    insert into domain_monitors (customer_id, monitor_id, domain_id)
    select customer_id, link.id, domain.id from link join domain using (customer_id, name)`
}

/** The domain is deleted only when its next check is due, so a recreated monitor keeps its history. */
export async function unlinkDomains(sql: Sql, monitorIds: string[]): Promise<void> {
  await sql`delete from domain_monitors where monitor_id = any(${monitorIds}::uuid[])`
}

/** `is_bad`: the monitor's own messages have a confirmed problem. */
export async function findLink(sql: Sql, monitorId: string) {
  const [link] = await sql<{ domain_id: string; is_bad: boolean }[]>`
    select domain_id, is_bad from domain_monitors where monitor_id = ${monitorId}`
  return link
}

/** By monitor, the confirmed problems of its domain and of its own messages. */
export async function domainsOfMonitors(sql: Sql, monitorIds: string[]) {
  const rows = await sql<{ monitor_id: string; name: string; tallies: Tally[] }[]>`
    select l.monitor_id, d.name,
      jsonb_path_query_array(d.tallies || l.tallies, '$[*] ? (@.problem.since_ms > 0)') as tallies
    from domain_monitors l join domains d on d.id = l.domain_id
    where l.monitor_id = any(${monitorIds}::uuid[])`
  return new Map(rows.map(({ monitor_id, ...domain }) => [monitor_id, domain]))
}
