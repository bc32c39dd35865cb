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
