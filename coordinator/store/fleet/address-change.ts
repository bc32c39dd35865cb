/** Who has the installation's address. */
import type { MovingProbe } from '../../core/fleet/address-change.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import type { Sql } from '../db/connection.ts'
import { isConnected } from './probes.ts'

/** The built-in probe connects on its own host. */
export const listMovingProbes = (sql: Sql) => sql<MovingProbe[]>`
  select id, name, (${isConnected(sql)}) is true as connected, link_host, health->'address' as address
  from probes where retired_at is null and enrolled_at is not null and id <> ${builtInProbeId} order by name`

export type MovingReporter = {
  id: string
  name: string
  customer_name: string | null
  reported_at: number
  reported_host: string | null
}

export const listMovingReporters = (sql: Sql) => sql<MovingReporter[]>`
  select id, name, (select name from customers where id = r.customer_id) as customer_name, reported_at,
    reported_host
  from reporters r where revoked_at is null and reported_at is not null order by name, id`
