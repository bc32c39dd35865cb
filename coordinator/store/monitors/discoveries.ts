/** Discoveries are requested through the API, and sent by the coordinator that holds the probe's session. */

import {
  type DiscoveryRequest,
  type DiscoveryResult,
  discoveryMsMax,
} from '../../../common/wire/discovery.ts'
import { type Fitness, lacksPort25, runsNothing } from '../../core/fleet/can-run.ts'
import type { CustomerLoad, Discoverer } from '../../core/monitors/discovery/admission.ts'
import type { FleetProbe } from '../../core/monitors/discovery/fleet.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, only, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { fitnessColumns, isConnected } from '../fleet/probes.ts'
import type { Tables } from '../tables.ts'

export type DiscoveryRow = Pick<
  Tables['discoveries'],
  'id' | 'customer_id' | 'probe_id' | 'subject' | 'created_at'
> &
  Narrowed<Tables['discoveries'], { report: DiscoveryResult | null }> & {
    expires_at: number
    is_running: boolean
  }

const isRunning = (sql: Sql): Part => sql`(report is null and answer_by > now())`
const expiry = (sql: Sql): Part => sql`created_at + interval '24 hours'`
export const isExpiredDiscovery = (sql: Sql): Part => sql`${expiry(sql)} < now()`

const columns = (sql: Sql): Part => sql`
  id, customer_id, probe_id, subject, created_at, ${expiry(sql)} as expires_at,
  ${isRunning(sql)} as is_running, report`

const canDiscover = (sql: Sql): Part => sql`retired_at is null and ${isConnected(sql)}`

/** The lock is held until the transaction ends, so that concurrent requests are counted one at a time. */
export async function lockDiscoveryLoad(
  sql: Sql,
  customerId: string | null,
): Promise<{ load: CustomerLoad; probes: Discoverer[] }> {
  await sql`select pg_advisory_xact_lock(hashtext('discoveries'))`
  const isCustomers = customerId === null ? sql`customer_id is null` : sql`customer_id = ${customerId}`
  const load = await sql<CustomerLoad[]>`
    select count(*) filter (where ${isRunning(sql)})::int as running, count(*)::int as last_hour
    from discoveries where ${isCustomers} and not for_import and created_at > now() - interval '1 hour'`
  const rows = await sql<(Fitness & { id: string; running: number })[]>`
    select id, ${fitnessColumns(sql)},
      (select count(*)::int from discoveries where probe_id = p.id and ${isRunning(sql)}) as running
    from probes p
    where ${canDiscover(sql)}
    order by last_seen_at desc`
  // A look-up writes nothing, so a probe with a full disk is still better than none.
  const probes = rows
    .filter((probe) => !runsNothing(probe) || rows.every(runsNothing))
    .map((probe) => ({ id: probe.id, running: probe.running, port_25_blocked: lacksPort25(probe) }))
  return { load: only(load), probes }
}

/** Whether this probe, or else any, can run a discovery. */
export async function hasDiscoverer(sql: Sql, probeId: string | undefined): Promise<boolean> {
  const isWanted = probeId === undefined ? sql`true` : sql`id = ${probeId}`
  return (await sql`select from probes p where ${canDiscover(sql)} and ${isWanted} limit 1`).length > 0
}

export async function insertDiscovery(
  sql: Sql,
  { id, customer_id, probe_id, subject }: Pick<DiscoveryRow, 'id' | 'customer_id' | 'probe_id' | 'subject'>,
): Promise<DiscoveryRow> {
  return only(
    await sql<DiscoveryRow[]>`
      insert into discoveries (id, customer_id, probe_id, subject, answer_by)
      values (${id}, ${customer_id}, ${probe_id}, ${subject},
        now() + ${discoveryMsMax} * interval '1 millisecond')
      returning ${columns(sql)}`,
  )
}

export async function findDiscovery(sql: Sql, whose: Whose, id: string): Promise<DiscoveryRow | undefined> {
  const [row] = await sql<DiscoveryRow[]>`
    select ${columns(sql)} from discoveries
    where id = ${id} and ${ofCustomer(sql, whose)} and not ${isExpiredDiscovery(sql)}`
  return row
}

export const readDiscoveriesToSend = (sql: Sql, probeId: string) =>
  sql<(DiscoveryRequest & { answer_by: number })[]>`
    select id, subject, answer_by from discoveries where probe_id = ${probeId} and ${isRunning(sql)}`

/** Accepts only the first report, and only if it is on time and from the probe that was asked. */
export async function saveDiscoveryResult(sql: Sql, probeId: string, report: DiscoveryResult): Promise<void> {
  await sql`
    update discoveries set report = ${sql.json(report)}
    where id = ${report.id} and probe_id = ${probeId} and ${isRunning(sql)}`
}

/** Until a probe has reported its abilities, it is taken to have an inbox and to send on port 25. */
export async function readFleetAbilities(sql: Sql): Promise<FleetProbe[]> {
  const rows = await sql<(Fitness & { id: string })[]>`
    select id, ${fitnessColumns(sql)} from probes p
    where enrolled_at is not null and retired_at is null`
  return rows.map(({ id, ...probe }) => ({
    id,
    returns_mail: probe.abilities?.return_mail ?? true,
    has_relay: Boolean(probe.abilities?.relay),
    port_25_open: probe.abilities?.port_25 === 'open' && !lacksPort25(probe),
    port_25_blocked: lacksPort25(probe),
  }))
}
