import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { CallbackUrls } from '../channels/callback-urls.ts'
import type { LiveSettings } from '../channels/live-settings.ts'
import type { Sql } from '../store/db/connection.ts'
import type { Database } from '../store/db/database.ts'
import type { StepLimits } from './ingest/step-limits.ts'
import type { Precedence } from './queues/precedence.ts'

export type DatabaseContext = {
  database: Database
  runtime: Runtime
  logger: Logger
  settings: LiveSettings
  /** Identifies this coordinator among those that share the database. */
  coordinatorId: string
  /** How long only the operator is alerted about an unconfirmed outage, before the customer is notified. */
  operatorWaitMs: number
  /** The base of acknowledgement links if the settings have no public URL. Null: no links are sent. */
  publicUrl: string | null
  /** If missing, providers are not asked for callbacks. */
  callbackUrls?: CallbackUrls
  /** Shared by the hub, the evaluation and the alerting engine of one process. */
  precedence?: Precedence
  /** Shared by all batches of results that one process takes. */
  stepLimits?: StepLimits
}

export type Transaction = DatabaseContext & { sql: Sql }

/** Runs `work` in a transaction that sees all customers. */
export const inTransaction = <T>(
  context: DatabaseContext,
  work: (tx: Transaction) => Promise<T>,
): Promise<T> => context.database.system.begin((sql) => work({ ...context, sql }))
