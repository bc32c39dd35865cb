/**
 * A standby for charts and reports. It is used only while it is known to be up to date, and any read that
 * fails there is retried on the primary.
 */
import { errorMessage } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { replicaProblem } from '../../core/operations/replica.ts'
import { repeat } from '../../helpers/background.ts'
import { connect, type DatabaseAddress, type Sql, type SqlPool } from './connection.ts'
import { type Database, withRowsOf } from './database.ts'
import { appRole } from './roles.ts'

export type Replica = {
  /** Why the replica is not in use, or null if it is. */
  problem(): string | null
  /** Works as on the primary. `*` sees the rows of all customers. */
  asCustomer: Database['asCustomer']
  check(): Promise<void>
  close(): Promise<void>
}

type Options = { database: Database; coordinatorId: string; runtime: Runtime; logger: Logger }

const checkEveryMs = 2_000
const checkMsMax = 3_000
export const replicaSession = { role: appRole, statementMsMax: 25_000, lockMsMax: 10_000 }

/** Never waits for the standby: a coordinator starts and alerts without it. */
export function openReplica(address: DatabaseAddress, options: Options): Replica {
  const { runtime, logger } = options
  const connectionsMax = options.database.access.poolSizes.replica
  const reads = connect(address, { ...replicaSession, name: 'replica', connectionsMax })
  // Its own connection, so that it does not queue behind a report.
  const checks = connect(address, { ...replicaSession, name: 'replica check', connectionsMax: 1 })
  let problem: string | null = 'it has not been checked yet'
  let logged: boolean | undefined

  async function check(): Promise<void> {
    // An unresponsive server would block the check, and every read in flight, for minutes.
    const cancel = runtime.setTimer(checkMsMax, () => {
      for (const pool of [checks, reads]) pool.reconnect()
    })
    const seenMs = await readHeartbeat(checks, options.coordinatorId).catch(errorMessage).finally(cancel)
    // Without a primary the lag is unknown, and nobody can sign in to request a chart anyway.
    const nowMs = await options.database.nowMs().catch(() => null)
    if (nowMs === null) return
    problem = typeof seenMs === 'string' ? `it cannot be read: ${seenMs}` : replicaProblem(seenMs, nowMs)
    if (logged === (problem === null)) return
    logged = problem === null
    if (logged) logger.info('charts and reports are read from the standby')
    else logger.warn({ reason: problem }, 'charts and reports are read from the primary')
  }

  const stop = repeat(options, 'checking the standby', checkEveryMs, check)
  return {
    problem: () => problem,
    asCustomer: (customerId, work) => withRowsOf(reads, customerId, work),
    check,
    async close() {
      await Promise.all([stop(), ...[checks, reads].map((pool) => pool.end({ timeout: 0 }))])
    },
  }
}

/**
 * This coordinator's latest replicated heartbeat. Unlike a WAL position it is available at every provider,
 * and it proves that the server is a replica of this database.
 */
const readHeartbeat = (pool: SqlPool, coordinatorId: string): Promise<number | null> =>
  pool.begin(async (sql: Sql) => {
    const [row] = await sql<
      { seen_at: number }[]
    >`select seen_at from coordinators where id = ${coordinatorId}`
    return row?.seen_at ?? null
  })
