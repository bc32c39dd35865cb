/** Prevents one customer's requests from using all of the shared database connections. */
import type { Database } from '../store/db/database.ts'
import { RateLimited } from './problem.ts'

/** The pool has five connections. Further requests wait in a separate queue for each customer. */
const connectionsPerCustomer = 2
/** Larger than the rate limit's burst, so it is reached only if a customer's requests are stuck. */
const waitingMax = 2000

type Queue = { running: number; waiting: (() => void)[] }

export function withConnectionShares<D extends Pick<Database, 'asCustomer'>>(database: D): D {
  const queues = new Map<string, Queue>()
  const asCustomer: Database['asCustomer'] = async (customerId, work) => {
    const queue = queues.get(customerId) ?? { running: 0, waiting: [] }
    queues.set(customerId, queue)
    if (queue.running < connectionsPerCustomer) queue.running += 1
    else if (queue.waiting.length < waitingMax) await new Promise<void>((go) => queue.waiting.push(go))
    else throw new RateLimited('Too many requests of this customer are waiting', 10)
    try {
      return await database.asCustomer(customerId, work)
    } finally {
      const next = queue.waiting.shift()
      if (next !== undefined) next()
      else if (--queue.running === 0) queues.delete(customerId)
    }
  }
  return { ...database, asCustomer }
}
