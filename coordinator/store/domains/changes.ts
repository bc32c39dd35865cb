import type { RecordChange } from '../../core/domains/records.ts'
import type { Part, Sql } from '../db/connection.ts'
import { olderThan, type Paging } from '../db/listing.ts'
import { monitorOfIncident } from '../history/former-versions.ts'
import { targetDomain } from '../monitors/monitor-columns.ts'
import type { Tables } from '../tables.ts'

export type ChangeRow = RecordChange & Pick<Tables['domain_changes'], 'id' | 'domain_id'>

const columns = (sql: Sql): Part => sql`
  c.id, c.domain_id, c.kind, c.name, c.before, c.after, c.last_seen_at as last_seen_ms,
  c.noticed_at as noticed_ms`

export const listChanges = (sql: Sql, domainId: string, paging: Paging): Promise<ChangeRow[]> =>
  sql<ChangeRow[]>`
    select ${columns(sql)} from domain_changes c where domain_id = ${domainId} and ${olderThan(sql, paging)}
    order by id desc limit ${paging.limit + 1}`

/**
 * Changes from one day before the incident began. DNS caches hide a change for a while, so the check that the
 * incident triggered may still have seen the old value.
 */
export const changesBeforeIncident = (sql: Sql, incidentId: string): Promise<ChangeRow[]> =>
  sql<ChangeRow[]>`
    select ${columns(sql)} from incidents i
    cross join lateral ${monitorOfIncident(sql)} m
    join domains d on d.customer_id = m.customer_id and d.name = ${targetDomain(sql)}
    join domain_changes c on c.domain_id = d.id
    where i.id = ${incidentId} and c.noticed_at > i.since_at - interval '1 day'
      and c.last_seen_at < least(i.resolved_at, i.opened_at + interval '5 minutes')
    order by c.id desc limit 10`
