/**
 * The postgres.js instances behind a pool, from one reconnect to the next. Everything sent through them has a
 * deadline, and no transaction runs on a connection whose session was not verified.
 */
import type postgres from 'postgres'
import { isServerUnusable } from '../errors.ts'
import { Deadlines, whenSent } from './deadlines.ts'
import { closeRowGap } from './row-gap.ts'
import { keepRowShape } from './row-shapes.ts'
import { type SessionSettings, verifySession } from './session.ts'
import { type Begin, guardTransaction } from './transaction.ts'

/** postgres.js keeps one such object per pool slot, and reuses it for each new connection. */
type Backend = { pid: number; secret: number }

export class Driver {
  readonly statements: postgres.Sql
  readonly deadlines: Deadlines
  readonly #transactions: postgres.Sql
  readonly #session: SessionSettings
  readonly #begin: Begin
  readonly #verified = new WeakMap<Backend, string>()
  /** Aborts connections that are still being opened. */
  readonly #ended = new AbortController()
  #latestUnsafe: unknown
  #error: unknown = null

  constructor(
    session: SessionSettings & {
      connectionsMax: number
      statementConnectionsMax?: number
      separatesTransactions?: boolean
    },
    open: (ended: AbortSignal, connectionsMax: number) => postgres.Sql,
  ) {
    this.#session = session
    this.deadlines = new Deadlines(session.statementMsMax)
    this.statements = open(this.#ended.signal, session.statementConnectionsMax ?? session.connectionsMax)
    // postgres.js 3.4 does not reserve the connection for a `begin` that fills its pipeline. That
    // transaction would stay open and capture other callers' statements. In a separate pool, nothing is
    // pipelined before a `begin`.
    const isShared = session.connectionsMax === 1 && !session.separatesTransactions
    this.#transactions = isShared ? this.statements : open(this.#ended.signal, session.connectionsMax)
    this.#begin = guardTransaction(this.#transactions.begin, this.deadlines)
    // postgres.js sends `begin` through `unsafe`, so this is the only way to see that statement.
    for (const sql of this.#instances()) {
      const { unsafe } = sql
      sql.unsafe = ((...parts: Parameters<typeof unsafe>) => {
        this.#latestUnsafe = this.watch(unsafe(...parts))
        return this.#latestUnsafe
      }) as typeof unsafe
    }
  }

  watch<T>(query: T): T {
    return whenSent(query, (request, outcome) => {
      closeRowGap(request)
      keepRowShape(request)
      this.deadlines.add(request)
      outcome.then(
        () => this.deadlines.remove(request),
        (error: unknown) => {
          this.deadlines.remove(request)
          this.#note(error)
        },
      )
    })
  }

  async begin<T>(work: (sql: postgres.TransactionSql) => Promise<T>): Promise<T> {
    const transaction = this.#begin(async (sql) => {
      await this.#verify(sql, beginStatement.state)
      return await work(sql)
    })
    const beginStatement = this.#latestUnsafe as { state: Backend }
    try {
      return await transaction
    } catch (error) {
      this.#note(error)
      throw error
    }
  }

  takeError(): unknown {
    const error = this.#error
    this.#error = null
    return error
  }

  abandon(): void {
    const error = new Error('the database connection was abandoned')
    this.deadlines.rejectAll(Object.assign(error, { code: 'CONNECTION_DESTROYED' }))
    void this.end({ timeout: 0 })
  }

  async end(how?: { timeout?: number | undefined }): Promise<void> {
    await Promise.all(this.#instances().map((sql) => sql.end(how)))
    this.#ended.abort()
  }

  #instances(): postgres.Sql[] {
    return [...new Set([this.statements, this.#transactions])]
  }

  #note(error: unknown): void {
    if (isServerUnusable(error)) this.#error = error
  }

  async #verify(sql: postgres.TransactionSql, backend: Backend): Promise<void> {
    const connection = `${backend.pid} ${backend.secret}`
    if (this.#verified.get(backend) === connection) return
    const sent = this.#transactions.options.connection
    this.deadlines.statementMsMax = await verifySession(sql, this.#session, sent)
    // The work may set its isolation level, which must come first in a transaction.
    await sql`commit and chain`
    this.#verified.set(backend, connection)
  }
}
