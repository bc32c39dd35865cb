/** Keeps one customer's requests from taking all database connections that customers share. */
import type { Database } from '../store/db/database.ts'
import { RateLimited } from './problem.ts'

/** Of the five in the pool. Further requests of this customer wait here, behind its own only. */
const connectionsPerCustomer = 2
/** More than the request rate admits at once, so only a customer whose requests are stuck gets here. */
const waitingMax = 2000

type Line = { running: number; waiting: (() => void)[] }

export function withConnectionShares<D extends Pick<Database, 'asCustomer'>>(database: D): D {
  const lines = new Map<string, Line>()
  const asCustomer: Database['asCustomer'] = async (customerId, work) => {
    const line = lines.get(customerId) ?? { running: 0, waiting: [] }
    lines.set(customerId, line)
    if (line.running < connectionsPerCustomer) line.running += 1
    else if (line.waiting.length < waitingMax) await new Promise<void>((go) => line.waiting.push(go))
    else throw new RateLimited('Too many requests of this customer are waiting', 10)
    try {
      return await database.asCustomer(customerId, work)
    } finally {
      const next = line.waiting.shift()
      if (next !== undefined) next()
      else if (--line.running === 0) lines.delete(customerId)
    }
  }
  return { ...database, asCustomer }
}
