/** Reads who did something, without showing a customer the names of the operator's people. */
import { staffLabel } from '../../core/access/signature.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Whose } from '../db/listing.ts'

/** A JSON object with a signature, as this reader may see it. */
export const asSignedFor = (sql: Sql, object: Part, isOperator: boolean): Part =>
  isOperator
    ? sql`(${object} - 'staff_actor')
        || jsonb_strip_nulls(jsonb_build_object('by', ${object}->'staff_actor'))`
    : sql`${object} - 'staff_actor'`

/** Who has acknowledged `incidents i`, as the operator sees it. Only the log has the names of its people. */
export const acknowledgerForOperator = (sql: Sql): Part => sql`
  case when i.acknowledged_by is not null then coalesce((
    select detail->>'staff_actor' from incident_events
    where customer_id = i.customer_id and incident_id = i.id and type = 'acknowledged'
    order by id desc limit 1), i.acknowledged_by) end`

/** A name in a column, for a table that notes beside it, in `NAME_staff`, that it is one of the staff. */
export const nameFor = (sql: Sql, column: string, whose: Whose): Part =>
  whose === null
    ? sql`${sql(column)}`
    : sql`case when ${sql(`${column}_staff`)} and ${sql(column)} is not null then ${staffLabel}
        else ${sql(column)} end as ${sql(column)}`
