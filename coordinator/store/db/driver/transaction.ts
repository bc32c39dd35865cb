/**
 * Transactions that survive the loss of their connection.
 *
 * postgres.js 3.4.9 goes on writing to a connection that is gone (index.js `begin`, connection.js
 * `nextWrite`). It does so from a timer, where nobody can catch the error, and the process ends. Any
 * further statement, the `commit` and the `rollback` after a failure all lead there. So once the connection
 * is known to be gone, no statement is passed on: the work never resumes, and `begin` fails by itself.
 *
 * If the work lost another connection than this one, the transaction stays open until its deadline.
 */
import type postgres from 'postgres'
import { isConnectionLost } from '../errors.ts'
import { type Deadlines, neverSent, type Wait, whenSent } from './deadlines.ts'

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
 * Commits and returns the value of the work, or rolls back and throws its error, or that of the connection.
 * From the start of the work to the end of the commit, each answer must follow the last within the deadline.
 */
export const guardTransaction =
  (begin: postgres.Sql['begin'], deadlines: Deadlines): Begin =>
  async (work) => {
    let isGone = false
    const abandoned = Promise.withResolvers<never>()
    const request = { active: false, reject: abandoned.reject }
    const wait = deadlines.add(request)
    // In an object, because postgres.js takes an array for a list of statements to wait for.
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

/** A new promise each time: a shared one would keep everybody who waits for it in memory. */
const never = () => new Promise<never>(() => {})

/** Passes statements on until the connection is gone. */
function untilGone(sql: postgres.TransactionSql, isGone: () => boolean, wait: Wait): postgres.TransactionSql {
  const answered = () => {
    wait.waitedMs = 0
  }
  const guarded = new Proxy(sql, {
    apply(target, self, parts) {
      const query = Reflect.apply(target, self, parts)
      // Not thrown here: within `Promise.all([…])`, the failure of an earlier member would go unhandled.
      if (isGone()) return neverSent(query, new Error('this transaction lost its connection'))
      return whenSent(query, (_, outcome) => outcome.then(answered, answered))
    },
  })
  waits.set(guarded, wait)
  return guarded
}
