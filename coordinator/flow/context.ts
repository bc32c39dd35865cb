/** What the flows work with. */
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { CallbackUrls } from '../channels/callback-urls.ts'
import type { LiveSettings } from '../channels/live-settings.ts'
import type { Sql } from '../store/db/connection.ts'
import type { Database } from '../store/db/database.ts'

export type DatabaseContext = {
  database: Database
  runtime: Runtime
  logger: Logger
  settings: LiveSettings
  /** This coordinator among those that share the database. */
  coordinatorId: string
  /** How long the operator has an outage that nobody can confirm to himself, before its customer is told. */
  operatorWaitMs: number
  /** The base of acknowledge links while the settings have no public URL; null: there are none. */
  publicUrl: string | null
  /** Without them no provider is asked to report back. */
  callbackUrls?: CallbackUrls
  /** MAILSCOUT_RETURN_DOMAINS: responders are given these before any probe has them. */
  returnDomains?: readonly string[]
}

/** The context with an open transaction. */
export type Transaction = DatabaseContext & { sql: Sql }

/** Runs `work` in a transaction that sees all customers: all of it is committed, or none if it throws. */
export const inTransaction = <T>(
  context: DatabaseContext,
  work: (tx: Transaction) => Promise<T>,
): Promise<T> => context.database.system.begin((sql) => work({ ...context, sql }))
