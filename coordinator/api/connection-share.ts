/** Prevents one customer's requests from using all of the shared database connections. */
import { KeyedLimiter } from '../../common/keyed-limiter.ts'
import type { Database } from '../store/db/database.ts'
import { RateLimited } from './problem.ts'

export const connectionShare = {
  /** The pool has five connections. */
  runningPerKeyMax: 2,
  /** Larger than the rate limit's burst, so it is reached only if a customer's requests are stuck. */
  waitingPerKeyMax: 2000,
}

function refuse(): never {
  throw new RateLimited('Too many requests of this customer are waiting', 10)
}

export function withConnectionShares<D extends Pick<Database, 'asCustomer'>>(database: D): D {
  const limiter = new KeyedLimiter(connectionShare)
  const asCustomer: Database['asCustomer'] = (customerId, work) =>
    limiter.run(customerId, () => database.asCustomer(customerId, work), refuse)
  return { ...database, asCustomer }
}
