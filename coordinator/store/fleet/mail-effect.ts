/** The monitors that a change of a probe's mail settings affects. */
import type { MonitorGroup } from '../../core/fleet/quorum-loss.ts'
import type { Sql } from '../db/connection.ts'
import { olderThan, only, type Paging } from '../db/listing.ts'
import type { Tables } from '../tables.ts'
import { mayIgnore } from './joining.ts'
import { isInGroups } from './monitor-groups.ts'

type AffectedMonitor = Pick<Tables['monitors'], 'id' | 'customer_id' | 'name'> & {
  loses_quorum: boolean
  needs_update: boolean
}

type Change = {
  /** Null unless the probe gets another. */
  address: string | null
  losing: readonly MonitorGroup[]
  namedDomains: readonly string[]
}

/** `monitors`: the requested page, and one more if there is a next page. */
export async function readAffectedMonitors(sql: Sql, change: Change, paging: Paging) {
  const { address, losing, namedDomains } = change
  const needsUpdate = address === null ? sql`false` : mayIgnore(sql, sql`${address}::text`, namedDomains)
  return only(
    await sql<{ losing_quorum: number; needing_update: number; monitors: AffectedMonitor[] }[]>`
      with effects as materialized (
        select m.id, m.customer_id, m.name, m.loses_quorum,
          ${needsUpdate} as needs_update
        from (select *, ${isInGroups(sql, losing)} as loses_quorum from monitors where deleted_at is null) m)
      select count(*) filter (where loses_quorum)::int as losing_quorum,
        count(*) filter (where needs_update)::int as needing_update,
        (select coalesce(json_agg(page order by id desc), '[]') from (
          select * from effects where (loses_quorum or needs_update) and ${olderThan(sql, paging)}
          order by id desc limit ${paging.limit + 1}) page) as monitors
      from effects`,
  )
}
