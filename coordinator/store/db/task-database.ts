/**
 * The database in a worker process. It has no supervisor: a task that hangs is ended by its deadline, and
 * idle connections close so soon that the next task finds the current primary.
 */
import { connect, type SqlPool } from './connection.ts'
import {
  asCustomer,
  type Database,
  type DatabaseAccess,
  readNow,
  sessionsOf,
  withRowsOf,
} from './database.ts'
import { replicaSession } from './replica.ts'

/** `beforeCommit` throws to roll a transaction back. `recover` is called between tasks. */
export function openForTasks(access: DatabaseAccess, replicaUrl: string | null, beforeCommit: () => void) {
  const small = { connectionsMax: access.poolSizes.worker, separatesTransactions: true, idleSeconds: 5 }
  const sessions = sessionsOf(access.systemRole)
  const system = connect(access.address, { ...sessions.system, ...small, name: 'worker', beforeCommit })
  const customers = connect(access.address, {
    ...sessions.customer,
    ...small,
    name: 'worker customer',
    beforeCommit,
  })
  const replica = replicaUrl && connect(replicaUrl, { ...replicaSession, ...small, name: 'worker replica' })
  const unsupported = () => Promise.reject(new Error('Only the coordinator itself can do this'))
  const database: Database = {
    access,
    system,
    sender: system,
    listen: unsupported,
    notify: unsupported,
    ping: unsupported,
    close: unsupported,
    asCustomer: (customerId, work) => asCustomer(customers, customerId, work),
    nowMs: () => readNow(system),
    problem: () => null,
  }
  const pools: SqlPool[] = [system, customers, ...(replica ? [replica] : [])]
  const onReplica: Database['asCustomer'] | undefined = replica
    ? (customerId, work) => withRowsOf(replica, customerId, work)
    : undefined
  return {
    database,
    onReplica,
    recover() {
      for (const pool of pools) if (pool.takeError() !== null) pool.reconnect()
    },
  }
}
