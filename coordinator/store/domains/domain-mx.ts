import type { Sql } from '../db/connection.ts'

/** The MX records of the domain of `monitors m`, as last checked. */
export const domainMxOf = (sql: Sql) => sql`(
  select jsonb_path_query_first(d.records, '$[*] ? (@.kind == "mx").values')
  from domain_monitors l join domains d on d.id = l.domain_id
  where l.customer_id = m.customer_id and l.monitor_id = m.id)`
