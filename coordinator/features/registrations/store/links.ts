/** Which registered domains each mail domain depends on. */

import type { Part, Sql } from '../../../store/db/connection.ts'
import { isBadRegistration, linkedRegistrations } from '../../../store/domains/registrations.ts'
import type { Dependency, Registration } from '../core/registration.ts'

type UnlinkedDomain = { id: string; customer_id: string; name: string; mx: string[] | null }

/** Held while registrations are added or removed. */
export async function lockRegistrations(sql: Sql): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtext('registrations'))`
}

/** Each customer's first domain comes before anybody's second. */
export const claimUnlinkedDomains = (sql: Sql, limit: number): Promise<UnlinkedDomain[]> => sql<
  UnlinkedDomain[]
>`
  update domains set has_registrations = true where id = any(array(
    select id from domains where id = any(array(
      select id from domains where not has_registrations and customer_id is not null
      order by row_number() over (partition by customer_id) limit ${limit}))
    for no key update skip locked))
  returning id, customer_id, name, jsonb_path_query_first(records, '$[*] ? (@.kind == "mx").values') as mx`

export async function replaceLinks(
  sql: Sql,
  links: (Dependency & { customer_id: string; domain_id: string })[],
): Promise<void> {
  const isOfDomains = sql`k.domain_id = any(${links.map(({ domain_id }) => domain_id)}::uuid[])`
  await sql`delete from domain_registrations k where ${isOfDomains}`
  await sql`
    with link as (
      select * from jsonb_to_recordset(${sql.json(links)})
        as link (customer_id uuid, domain_id uuid, name text, is_own boolean)),
    added as (
      insert into registrations (name, turn) select name, customer_id from link on conflict do nothing)
    insert into domain_registrations (customer_id, domain_id, name, is_own) select * from link`
  await requestReviews(sql, isOfDomains)
}

export const hasRegistrations = async (sql: Sql): Promise<boolean> =>
  (await sql`select from registrations limit 1`).length > 0

/** The servers stay, so that switching off and on does not end a pause that one has asked for. */
export async function deleteRegistrations(sql: Sql): Promise<void> {
  await sql`update domains set has_registrations = false where has_registrations`
  await sql`delete from registrations`
  await sql`delete from rdap_bootstrap`
}

/** Of the monitors that have a problem, or a warning that may be over. */
async function requestReviews(sql: Sql, condition: Part): Promise<void> {
  await sql`
    insert into finding_reviews (customer_id, monitor_id)
    select distinct l.customer_id, l.monitor_id
    from ${linkedRegistrations(sql)} join domain_monitors l on l.domain_id = k.domain_id
    where ${condition} and (${isBadRegistration(sql)} or exists (
      select from findings
      where monitor_id = l.monitor_id and kind = 'domain_registration' and closed_at is null))`
}

export const requestRegistrationReviews = (sql: Sql, names: string[]): Promise<void> =>
  requestReviews(sql, sql`k.name = any(${names}::text[])`)

export async function registrationsOfMonitors(sql: Sql, monitorIds: string[]) {
  const rows = await sql<(Registration & Dependency & { monitor_id: string })[]>`
    select l.monitor_id, r.name, k.is_own, r.answer, r.failure
    from ${linkedRegistrations(sql)} join domain_monitors l on l.domain_id = k.domain_id
    where l.monitor_id = any(${monitorIds}::uuid[])`
  return Map.groupBy(rows, ({ monitor_id }) => monitor_id)
}
