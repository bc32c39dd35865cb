/**
 * postgres.js 3.4 resets a connection's row counter only when a statement succeeds. After one that failed
 * with some of its rows already sent, as in a timeout, the next result begins with that many empty places.
 * Its caller would conclude that the row it asked for does not exist.
 *
 * Transactions are not affected, because `begin` and `rollback` reset the counter.
 */
import type { Query } from './deadlines.ts'

export function closeRowGap(query: Query): void {
  const { resolve } = query
  query.resolve = (answer) => {
    // The answer to a `copy` is a stream.
    if (Array.isArray(answer)) {
      const first = answer.findIndex((row) => row !== undefined)
      if (first > 0) answer.splice(0, first)
    }
    resolve(answer)
  }
}
