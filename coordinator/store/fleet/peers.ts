import type { FleetMember } from '../../core/fleet/peers.ts'
import type { Sql } from '../db/connection.ts'
import { isLost, relayOf, returnAddressOf } from './probes.ts'

/** The probes that have enrolled under the present root key, and are not retired. */
export const readFleet = async (sql: Sql): Promise<FleetMember[]> =>
  await sql<FleetMember[]>`
    select id as probe_id, region, asn, ${isLost(sql)} as lost, ${relayOf(sql)} is not null as has_relay,
      health#>>'{inbox_source,kind}' as inbox,
      ${returnAddressOf(sql)} as address,
      ${relayOf(sql)} is not null or health#>>'{inbox_source,kind}' is distinct from 'listener'
        as uses_account
    from probes p
    where enrolled_at is not null and retired_at is null and not needs_new_token
    order by id`
