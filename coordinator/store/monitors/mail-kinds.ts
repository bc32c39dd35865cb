import { mailKinds } from '../../../common/monitor-types/kinds.ts'
import type { Part, Sql } from '../db/connection.ts'

/** For `kind in …`: the monitor types that send a message. Literals, so that the planner sees them. */
export const mailKindList = (sql: Sql): Part => sql.unsafe(`('${mailKinds.join("', '")}')`)
