/** The monitors whose fixed host has left a domain's MX records. */
import type { LeftMx } from '../../core/warnings/evidence.ts'
import type { Part, Sql } from '../db/connection.ts'

/** Whether these MX records, a JSON array, name the host of `monitors m`. */
const namesHost = (sql: Sql, records: Part): Part => sql`exists (
  select from jsonb_array_elements_text(${records}) record
  where lower(split_part(record, ' ', 2)) = lower(m.target->>'host'))`

const mxOf = (sql: Sql, domain: Part): Part =>
  sql`coalesce(jsonb_path_query_first(${domain}.records, '$[*] ? (@.kind == "mx").values'), '[]')`

/**
 * Whether `monitors m` stands for the mail of this domain. An SMTP check that names no domain stands for each
 * of its customer's, but only on port 25: a former MX may well go on serving submission or IMAP.
 */
const isFor = (sql: Sql, domain: Part): Part => sql`${domain}.customer_id = m.customer_id and case
  when m.kind = 'outgoing' or m.kind = 'smtp' and (m.target->>'port')::int <> 25 then false
  when m.target ? 'address' then ${domain}.name = lower(split_part(m.target->>'address', '@', -1))
  else m.kind = 'smtp' end`

/** A monitor that was added after the change has its host on purpose. A failed look-up is no change. */
export async function leftMxOfMonitors(
  sql: Sql,
  monitors: readonly { id: string }[],
): Promise<Map<string, LeftMx>> {
  if (monitors.length === 0) return new Map()
  const rows = await sql<(LeftMx & { id: string })[]>`
    select m.id, m.target->>'host' as host, gone.* from monitors m
    cross join lateral (
      select d.name as domain, ${mxOf(sql, sql`d`)} as mx, c.noticed_at as since_ms
      from domain_changes c join domains d on d.id = c.domain_id
      where c.customer_id = m.customer_id and c.kind = 'mx' and c.noticed_at > m.created_at
        and ${isFor(sql, sql`d`)} and ${namesHost(sql, sql`c.before`)}
      order by c.noticed_at desc limit 1) gone
    where m.id = any(${monitors.map(({ id }) => id)}::uuid[])
      and case when gone.domain is not null then not exists (
        select from domains o where ${isFor(sql, sql`o`)} and ${namesHost(sql, mxOf(sql, sql`o`))}) end`
  return new Map(rows.map(({ id, ...left }) => [id, left]))
}

/** After a change of the domain's MX records: for its monitors whose host is in them, or ever was. */
export async function requestMxReviews(sql: Sql, domainId: string): Promise<void> {
  await sql`
    insert into finding_reviews (customer_id, monitor_id)
    select m.customer_id, m.id from domains d
    join monitors m on m.target ? 'host' and m.deleted_at is null and ${isFor(sql, sql`d`)}
      and lower(m.target->>'host') = any(array(
        select distinct lower(split_part(jsonb_array_elements_text(before || after), ' ', 2))
        from domain_changes where domain_id = ${domainId} and kind = 'mx'))
    where d.id = ${domainId}`
}
