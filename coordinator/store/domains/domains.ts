import type { KnownRecord } from '../../core/domains/records.ts'
import type { Summary } from '../../core/domains/status.ts'
import type { Tally } from '../../core/domains/tally.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'
import { probesOfDomain } from './locations.ts'
import type { LinkedRegistration } from './registrations.ts'
import { hasBadRegistration, registrationSummary, registrationsOfDomain } from './registrations.ts'
import type { StoredSample } from './results.ts'
import { hasBadCheck } from './schedule.ts'

export type DomainRow = Pick<Tables['domains'], 'id' | 'name'> &
  Narrowed<Tables['domains'], { customer_id: string }> & {
    customer_name: string
    /** The domain's own summary, that of its registrations, and the distinct summaries of its monitors. */
    summaries: Summary[]
    checked_ms: number | null
    due_ms: number
  }

export type DomainMonitor = Pick<Tables['monitors'], 'id' | 'name'> &
  Narrowed<Tables['domain_monitors'], { tallies: Tally[]; sample: StoredSample | null }>
export type DomainDetail = DomainRow &
  Narrowed<Tables['domains'], { tallies: Tally[]; records: KnownRecord[] }> & {
    locations: { region: string }[]
    monitors: DomainMonitor[]
    registrations: LinkedRegistration[]
  }

export type DomainFilter = { monitor_id?: string; search?: string[]; bad?: boolean }

/** The monitors of a domain nearly always send the same way. */
export const monitorsShownMax = 10

export const domainColumns = (sql: Sql): Part => sql`
  d.id, d.customer_id, (select name from customers where id = d.customer_id) as customer_name, d.name,
  (select jsonb_build_array(d.summary, ${registrationSummary(sql)}) || jsonb_agg(distinct summary)
    from domain_monitors where domain_id = d.id) as summaries,
  d.checked_at as checked_ms, d.due_at as due_ms`

/** Excludes the rows for probes, and domains that await deletion. */
const isShown = (sql: Sql, whose: Whose): Part => sql`
  ${ofCustomer(sql, whose, 'd.customer_id')} and exists (select from domain_monitors where domain_id = d.id)`

export const hasWords = (sql: Sql, words: string[]): Part =>
  words.reduce((all, word) => sql`${all} and strpos(d.name, ${word}) > 0`, sql`true`)

export function listDomains(
  sql: Sql,
  whose: Whose,
  paging: Paging,
  { monitor_id, search = [], bad }: DomainFilter = {},
): Promise<DomainRow[]> {
  const ofMonitor = (id: string) =>
    sql`and d.id = (select domain_id from domain_monitors where monitor_id = ${id})`
  return sql<DomainRow[]>`
    select ${domainColumns(sql)} from domains d
    where ${isShown(sql, whose)} and ${olderThan(sql, paging, 'd.id')}
      ${monitor_id === undefined ? sql`` : ofMonitor(monitor_id)}
      and ${hasWords(sql, search)}
      ${bad === undefined ? sql`` : sql`and (${hasBadCheck(sql)} or ${hasBadRegistration(sql)}) = ${bad}`}
    order by d.id desc limit ${paging.limit + 1}`
}

export async function findDomain(sql: Sql, whose: Whose, id: string): Promise<DomainDetail | undefined> {
  const [domain] = await sql<Omit<DomainDetail, 'monitors' | 'registrations'>[]>`
    select ${domainColumns(sql)}, d.tallies, d.records, ${probesOfDomain(sql)} as locations from domains d
    where d.id = ${id} and ${isShown(sql, whose)}`
  if (domain === undefined) return undefined
  const monitors = await sql<DomainMonitor[]>`
    select m.id, m.name, l.tallies, l.sample from domain_monitors l
    join monitors m on m.customer_id = l.customer_id and m.id = l.monitor_id
    where l.domain_id = ${id}
    order by l.is_bad desc, l.sample is null, m.id limit ${monitorsShownMax}`
  return { ...domain, monitors, registrations: await registrationsOfDomain(sql, id) }
}

/** The checks of some domains with blocklist results. A list that fails does so for all of them. */
export async function sampleBlocklistTallies(sql: Sql): Promise<Tally[]> {
  const rows = await sql<Narrowed<Tables['domains'], { tallies: Tally[] }>[]>`
    select tallies from domains
    where summary ? 'blocklist' and checked_at > now() - interval '3 hours' limit 30`
  return rows.flatMap(({ tallies }) => tallies)
}
