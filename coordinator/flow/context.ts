/** What the flows work with: a context outside a transaction, and inside it the transaction itself. */

import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { CallbackUrls } from '../channels/callback-urls.ts'
import type { LiveSettings } from '../channels/live-settings.ts'
import type { Database } from '../store/db/database.ts'
import type { Operations, Store } from '../store/flow-store.ts'

/** What every flow needs beside the rows. */
type Surroundings = {
  runtime: Runtime
  logger: Logger
  settings: LiveSettings
  /** How long the operator has an outage that nobody can confirm to himself, before its customer is told. */
  operatorWaitMs: number
  /** The base of acknowledge links while the settings have no public URL; null: there are none. */
  publicUrl: string | null
  /** Without them no provider is asked to report back. */
  callbackUrls?: CallbackUrls
  /** MAILSCOUT_RETURN_DOMAINS: responders are given these before any probe has them. */
  returnDomains?: readonly string[]
}

export type FlowContext = Surroundings & {
  store: Store
  /** This coordinator among those that share the database. */
  coordinatorId: string
}

/** For flows that work in bulk, such as ingest: they call the statements of `store/` themselves. */
export type DatabaseContext = FlowContext & { database: Database }

/**
 * One open transaction and the surroundings, so that a flow function takes both as `tx`. Whoever opens the
 * transaction puts them together: `{ ...context, ...operations }`.
 */
export type Transaction = Surroundings & Operations

/** Runs `work` in a transaction of its own: all of it is committed, or none if it throws. */
export function inTransaction<T>(context: FlowContext, work: (tx: Transaction) => Promise<T>): Promise<T> {
  return context.store.transaction((operations) => work({ ...context, ...operations }))
}
