import type { Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'

type RejectedProbe = Pick<Tables['probes'], 'id' | 'name' | 'rejected_by' | 'monitors_held'>

/** The probes that any mail system rejects. */
export const listRejectedProbes = (sql: Sql): Promise<RejectedProbe[]> =>
  sql<RejectedProbe[]>`
    select id, name, rejected_by, monitors_held from probes where rejected_by > 0 and retired_at is null`
