/** What the operator calls the items of queues. Each is null once the item is deleted. */
import type { Part, Sql } from '../db/connection.ts'

type Id = string | Part

export const customerName = (sql: Sql, id: Id): Part =>
  sql`(select name from customers where id = ${id}::uuid)`

/** The name of a row in `table`, with that of its customer if it has one. */
export const nameIn =
  (table: 'monitors' | 'reporters' | 'domains' | 'report_domains') =>
  (sql: Sql, id: Id): Part =>
    sql`(
    select concat(named.name, ' (' || ${customerName(sql, sql`named.customer_id`)} || ')')
    from ${sql(table)} named where named.id = ${id}::uuid)`

export const monitorName = nameIn('monitors')

/** The address of a row in `table`, with the name of its customer if it has one. */
export const addressIn =
  (table: 'pages' | 'destination_states' | 'contact_methods') =>
  (sql: Sql, id: Id): Part =>
    sql`(
    select concat(address, ' (' || ${customerName(sql, sql`named.customer_id`)} || ')')
    from ${sql(table)} named where named.id = ${id}::uuid)`

/** The customers and contacts that the names above have for the ids in an item's key. */
export const namedIn = (sql: Sql, key: Part): Part => sql`array(
  select distinct owner from regexp_matches(${key}, '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}', 'g') found,
    cast(found[1] as uuid) named, lateral (
      select id from customers where id = named
      union all select customer_id from monitors where id = named
      union all select customer_id from incidents where id = named
      union all select customer_id from reporters where id = named
      union all select customer_id from domains where id = named
      union all select customer_id from report_domains where id = named
      union all select unnest(array[customer_id, contact_id]) from pages where id = named
      union all select unnest(array[customer_id, contact_id]) from contact_methods where id = named
      union all select unnest(array[d.customer_id, m.contact_id]) from destination_states d
        left join contact_methods m using (customer_id, address) where d.id = named) owners (owner)
  where owner is not null)`
