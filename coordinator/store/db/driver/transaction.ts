/**
 * Transactions that fail cleanly when they lose their connection.
 *
 * postgres.js 3.4 keeps writing to a closed connection (index.js `begin`, connection.js `nextWrite`). It
 * does so from a timer, where the error cannot be caught, so the process crashes. Any further statement
 * triggers this, including `commit` and `rollback`. So once the connection is known to be lost, no statement
 * is forwarded: the work never resumes, and `begin` fails by itself.
 *
 * If the work lost a different connection, this transaction stays open until its deadline.
 */
import type postgres from 'postgres'
import { isConnectionLost } from '../errors.ts'
import { type Deadlines, neverSent, type Wait, whenSent } from './deadlines.ts'
import { keepRowShape } from './row-shapes.ts'

export type Begin = <T>(work: (sql: postgres.TransactionSql) => Promise<T>) => Promise<T>

const waits = new WeakMap<postgres.ISql, Wait>()

/**
 * For the rest of the transaction; 0: no limit. A plain `set local statement_timeout` would leave the
 * client-side deadline where it is.
 */
export async function setStatementTimeout(sql: postgres.ISql, statementMsMax: number): Promise<void> {
  await sql`select set_config('statement_timeout', ${String(statementMsMax)}, true)`
  const wait = waits.get(sql)
  if (wait !== undefined) wait.statementMsMax = statementMsMax
}

/**
 * Commits and returns the work's value, or rolls back and throws the work's or the connection's error. From
 * the start of the work to the end of the commit, the deadline applies to the gap between responses.
 */
export const guardTransaction =
  (begin: postgres.Sql['begin'], deadlines: Deadlines): Begin =>
  async (work) => {
    let isGone = false
    const abandoned = Promise.withResolvers<never>()
    const request = { active: false, reject: abandoned.reject }
    const wait = deadlines.add(request)
    // The value is wrapped, because postgres.js treats a returned array as statements to await.
    const transaction = begin(async (sql) => {
      request.active = true
      try {
        const value = await work(untilGone(sql, () => isGone, wait))
        return isGone ? await never() : { value }
      } catch (error) {
        if (isGone || isConnectionLost(error)) return await never()
        throw error
      }
    })
    try {
      return (await Promise.race([transaction, abandoned.promise])).value
    } catch (error) {
      isGone = isConnectionLost(error)
      throw error
    } finally {
      deadlines.remove(request)
    }
  }

/** A new promise each time, because a shared one would keep all its waiters in memory. */
const never = () => new Promise<never>(() => {})

/** Forwards statements until the connection is lost. */
function untilGone(sql: postgres.TransactionSql, isGone: () => boolean, wait: Wait): postgres.TransactionSql {
  const answered = () => {
    wait.waitedMs = 0
  }
  const guarded = new Proxy(sql, {
    apply(target, self, parts) {
      const query = Reflect.apply(target, self, parts)
      // Do not throw here: inside `Promise.all([…])`, the rejection of an earlier element would go unhandled.
      if (isGone()) return neverSent(query, new Error('this transaction lost its connection'))
      return whenSent(query, (sent, outcome) => {
        keepRowShape(sent)
        void outcome.then(answered, answered)
      })
    },
  })
  waits.set(guarded, wait)
  return guarded
}
