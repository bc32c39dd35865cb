/** Divides the database connections that one coordinator may open among its pools. */

export type PoolSizes = {
  /** For background work and the operator: this many for single statements, and as many for transactions. */
  system: number
  customers: number
  /** For reads from a standby. */
  replica: number
  /** For each pool in each worker process. */
  worker: number
}

export const defaultPoolSizes: PoolSizes = { system: 7, customers: 5, replica: 5, worker: 2 }

/** A customer may use two connections, so three leave one for the others. */
const smallest: PoolSizes = { system: 3, customers: 3, replica: 3, worker: 1 }

/** The shared ones and those for alerts. */
export const workerProcesses = 6
/** The listener, the write check and the daily backup. */
const singleConnections = 3

export function connectionsOf(
  { system, customers, replica, worker }: PoolSizes,
  hasReplica: boolean,
): number {
  // A worker has pools for single statements, for transactions and for customers.
  const toPrimary = singleConnections + 2 * system + customers + workerProcesses * 3 * worker
  // One connection checks the standby. All count, because its URL may lead to the primary.
  const toReplica = 1 + replica + workerProcesses * worker
  return hasReplica ? toPrimary + toReplica : toPrimary
}

export const connectionsMin = (hasReplica: boolean): number => connectionsOf(smallest, hasReplica)

/** Enlarges the pools in turn while they fit, up to their defaults. `limit` is at least `connectionsMin`. */
export function poolSizesWithin(limit: number, hasReplica: boolean): PoolSizes {
  let sizes = smallest
  for (let round = 0; round < defaultPoolSizes.system; round++)
    for (const pool of ['system', 'customers', 'replica', 'worker'] as const) {
      const larger = { ...sizes, [pool]: sizes[pool] + 1 }
      if (larger[pool] <= defaultPoolSizes[pool] && connectionsOf(larger, hasReplica) <= limit) sizes = larger
    }
  return sizes
}
