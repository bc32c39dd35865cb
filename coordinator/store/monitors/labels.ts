import type { Labels } from '../../core/access/labels.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, type Whose } from '../db/listing.ts'

const hasLabel = (sql: Sql, table: string, name: string, value: string): Part =>
  sql`lower(${sql(table)}.labels->>${name}::text) = lower(${value}::text)`

const all = (sql: Sql, conditions: Part[]): Part =>
  conditions.reduce((joined, one) => sql`${joined} and ${one}`, sql`true`)

/** A condition on `customers`. */
export const customerHasLabels = (sql: Sql, labels: Labels): Part =>
  all(
    sql,
    Object.entries(labels).map(([name, value]) => hasLabel(sql, 'customers', name, value)),
  )

/** A condition on `monitors m`: `labelsOf` of core/access/identifiers.ts in SQL. */
export const hasLabels = (sql: Sql, labels: Labels, whose: Whose = null): Part =>
  all(
    sql,
    Object.entries(labels).map(([name, value]) => {
      const customersWith = (condition: Part) =>
        sql`(select id from customers where ${ofCustomer(sql, whose, 'customers.id')} and ${condition})`
      const own = hasLabel(sql, 'm', name, value)
      return sql`(case when ${`labels.${name}`}::text = any(m.locked_fields) then ${own}
        else m.customer_id in ${customersWith(hasLabel(sql, 'customers', name, value))}
          or ${own} and not m.customer_id in ${customersWith(sql`labels ? ${name}::text`)} end) is true`
    }),
  )
