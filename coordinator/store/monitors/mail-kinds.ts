/** Lists of monitor types, for `kind in …`. They are literals, so that the planner sees them. */
import { type Kind, kinds, mailKinds, monitorTypes } from '../../../common/monitor-types/kinds.ts'
import type { MonitorType } from '../../../common/monitor-types/monitor-type.ts'
import type { Part, Sql } from '../db/connection.ts'

const listOf = (sql: Sql, some: readonly Kind[]): Part => sql.unsafe(`('${some.join("', '")}')`)

/** The types that send a message. */
export const mailKindList = (sql: Sql): Part => listOf(sql, mailKinds)

export function kindsWith<Trait extends 'sender' | 'arrival' | 'setup'>(
  sql: Sql,
  trait: Trait,
  value: MonitorType[Trait],
): Part {
  const matching = kinds.filter((kind) => monitorTypes[kind][trait] === value)
  return listOf(sql, matching)
}
