/** Where the probes are (core/fleet/probe-checks), and whom its doctor can try. */
import type { DoctorServer } from '../../../common/wire/doctor.ts'
import type { Health } from '../../../common/wire/results.ts'
import { addressesOf } from '../../core/fleet/probe-addresses.ts'
import type { Place } from '../../core/fleet/probe-checks/facts.ts'
import type { Sql } from '../db/connection.ts'
import { kindsWith } from '../monitors/mail-kinds.ts'
import { isConnected, relayOf, returnAddressOf } from './probes.ts'

type PlaceRow = Omit<Place, 'addresses'> & {
  return_address: string | null
  link_address: string | null
  is_in_service: boolean
  health: Pick<Health, 'sending' | 'network'>
}

/** The probes in service, and `alsoIds` in any state. */
export async function listPlaces(sql: Sql, alsoIds: string[] = []) {
  const isInService = sql`(retired_at is null and return_address is not null)`
  const rows = await sql<PlaceRow[]>`
    select id, name, region, asn, provider, link_address, ${relayOf(sql)} as relay,
      ${returnAddressOf(sql)} as return_address, ${isInService} as is_in_service,
      coalesce(lower(split_part(return_address, '@', 2)), id::text) as return_domain,
      jsonb_strip_nulls(jsonb_build_object('sending', health->'sending', 'network', health->'network'))
        as health
    from probes p
    where ${isInService} or id = any(${alsoIds}::uuid[])
    order by region, name`
  return rows.map(({ health, link_address, ...place }) => ({
    ...place,
    addresses: addressesOf({ health, link_address }),
  }))
}

/** Another probe that can try this one's inbox. Each keeps only its latest session, so they take turns. */
export async function findReachingProbe(sql: Sql, id: string): Promise<string | undefined> {
  const [row] = await sql<{ id: string }[]>`
    select p.id from probes p left join probe_requests r on r.probe_id = p.id and r.kind = 'reach'
    where p.id <> ${id} and retired_at is null and ${isConnected(sql)}
      and health#>>'{abilities,port_25}' = 'open' and impairments = '{}'
    order by r.created_at nulls first limit 1`
  return row?.id
}

/**
 * Servers of some monitors that are not failing, which should answer any probe on port 25. Those that are up
 * come first, and customers take turns, so that one's typos or firewall do not look like a blocked port.
 */
export async function listMonitoredServers(sql: Sql, limit: number): Promise<DoctorServer[]> {
  const rows = await sql<{ host: string | null; domain: string }[]>`
    select host, case when host is null then domain end as domain from (
      select target->>'host' as host,
        coalesce(target->>'domain', split_part(target->>'address', '@', 2)) as domain,
        decision is distinct from 'up' as is_untested,
        row_number() over (partition by m.customer_id order by decision is distinct from 'up', m.id) as turn
      from monitors m left join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
      where deleted_at is null and pause is null and coalesce(decision, 'pending') in ('up', 'pending')
        and target ?| array['address', 'domain', 'host'] and coalesce(target->>'port', '25') = '25'
        and (kind in ${kindsWith(sql, 'sender', 'probe')} or kind = 'smtp')
        and not target @> '{"dns_only": true}') sample
    where coalesce(host, domain) not like '[%'
    group by 1, 2 order by bool_and(is_untested), min(turn) limit ${limit}`
  return rows.map(({ host, domain }) => (host === null ? { domain } : { host }))
}

/** The SMTP servers that other probes use. */
export async function listSubmissionHosts(sql: Sql, id: string, limit: number): Promise<string[]> {
  const rows = await sql<{ relay: string }[]>`
    select distinct ${relayOf(sql)} as relay from probes p
    where id <> ${id} and retired_at is null and ${relayOf(sql)} is not null
      and health#>>'{abilities,relay_problem}' is null
    order by 1 limit ${limit}`
  return rows.map(({ relay }) => relay)
}
