/**
 * The database as the rest of the coordinator sees it.
 *
 *   wait until it is there → roles → migrations → pools with the rights of `mailscout_app`
 *
 * How values look in rows and parameters: connection.ts. `now()` in SQL is the durable clock; several
 * coordinators share it.
 */
import { errorMessage, MailscoutError } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import { type Runtime, sleep } from '../../common/runtime.ts'
import { connect, type DatabaseAddress, describeAddress, type Sql, type SqlPool } from './connection.ts'
import { isConnectionFault } from './faults.ts'
import { migrate } from './migrate.ts'
import { appRole, prepareRoles } from './roles.ts'
import { prepareServerRole } from './server-role.ts'

export type Database = {
  /** Sees the rows of all customers. For the flows. */
  readonly system: SqlPool
  /**
   * A transaction that sees and writes only this customer's rows. For everything done in a customer's name,
   * so that even a query without a condition shows no other customer's rows.
   */
  asCustomer<T>(customerId: string, work: (sql: Sql) => Promise<T>): Promise<T>
  /**
   * Calls `onPayload` for each notification. Those sent while the connection is down are lost, so
   * `onListening` is called each time the connection is up: look at the tables then. The returned function
   * ends it.
   */
  listen(
    channel: string,
    onPayload: (payload: string) => void,
    onListening?: () => void,
  ): Promise<() => Promise<void>>
  notify(channel: string, payload?: string): Promise<void>
  /** The database's clock, ms since the epoch. */
  nowMs(): Promise<number>
  /** Throws DATABASE_UNAVAILABLE if the database does not answer within 2 s. */
  ping(): Promise<void>
  close(): Promise<void>
}

export type DatabaseOptions = {
  address: DatabaseAddress
  logger: Logger
  runtime: Runtime
  /** Another folder of migrations, for tests. */
  migrations?: string
  /** How long to wait for a server that is not up yet, for example if both are started together. */
  waitMs?: number
  systemConnectionsMax?: number
  customerConnectionsMax?: number
}

const waitMsDefault = 60_000
const waitPauseMsMax = 2_000
const pingMsMax = 2_000
/** Statements of the flows are short, but may have to wait for a checkpoint on a slow disk. */
const systemStatementMsMax = 30_000
/** A person is waiting for the answer. */
const customerStatementMsMax = 10_000
/** Rows are locked for milliseconds. A longer wait means that something hangs. */
const lockMsMax = 10_000
const migrationLockMsMax = 5 * 60_000
const closeSecondsMax = 5

/**
 * Throws DATABASE_UNAVAILABLE if the database cannot be reached within `waitMs`, CONFIG_INVALID if it refuses
 * the connection, and the errors of `prepareRoles` and `migrate`.
 */
export async function openDatabase(options: DatabaseOptions): Promise<Database> {
  const migrations = options.migrations === undefined ? {} : { folder: options.migrations }
  const systemRole = await asAdministrator(options, async (pool) => {
    await prepareRoles(pool)
    await migrate(pool, { ...migrations, logger: options.logger })
    return await prepareServerRole(pool, options.logger)
  })
  return assemble(options, systemRole)
}

/** Works on one connection, as the user of the address, with all rows in sight and without a time limit. */
export async function asAdministrator<T>(
  options: DatabaseOptions,
  work: (pool: SqlPool) => Promise<T>,
): Promise<T> {
  const { address } = options
  if (typeof address === 'string' && !URL.canParse(address)) {
    throw new MailscoutError(
      'CONFIG_INVALID',
      'DATABASE_URL must look like postgres://user:password@host:5432/database',
    )
  }
  const preparing = connect(address, {
    name: 'migration',
    connectionsMax: 1,
    customer: '*',
    statementMsMax: 0,
    lockMsMax: migrationLockMsMax,
  })
  try {
    await waitUntilThere(preparing, options)
    return await work(preparing)
  } finally {
    await preparing.end({ timeout: closeSecondsMax })
  }
}

function assemble({ address, runtime, ...limits }: DatabaseOptions, systemRole: string): Database {
  const session = { role: appRole, lockMsMax }
  const system = connect(address, {
    ...session,
    name: 'system',
    role: systemRole,
    customer: '*',
    connectionsMax: limits.systemConnectionsMax ?? 7,
    statementMsMax: systemStatementMsMax,
  })
  const customers = connect(address, {
    ...session,
    name: 'customer',
    connectionsMax: limits.customerConnectionsMax ?? 5,
    statementMsMax: customerStatementMsMax,
  })
  return {
    system,
    asCustomer: (customerId, work) => asCustomer(customers, customerId, work),
    async listen(channel, onPayload, onListening) {
      const { unlisten } = await system.listen(channel, onPayload, onListening)
      return unlisten
    },
    async notify(channel, payload = '') {
      await system.notify(channel, payload)
    },
    nowMs: () => readNow(system),
    ping: () => ping(system, address, runtime),
    async close() {
      await Promise.all([
        system.end({ timeout: closeSecondsMax }),
        customers.end({ timeout: closeSecondsMax }),
      ])
    },
  }
}

const uuid = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/

async function asCustomer<T>(pool: SqlPool, customerId: string, work: (sql: Sql) => Promise<T>): Promise<T> {
  // `*` would open all rows. The policies compare text, so the letters must be small.
  if (!uuid.test(customerId))
    throw new MailscoutError('REQUEST_INVALID', 'customer_id must be a UUID in small letters', {
      field: 'customer_id',
    })
  return await pool.begin(async (sql) => {
    // `true`: only for this transaction. A setting for the session would apply to the next user of the
    // connection.
    await sql`select set_config('app.customer', ${customerId}, true)`
    return await work(sql)
  })
}

async function readNow(sql: Sql): Promise<number> {
  const [row] = await sql<{ now: number }[]>`select now()`
  return row?.now ?? Number.NaN
}

async function ping(sql: Sql, address: DatabaseAddress, runtime: Runtime): Promise<void> {
  const answer = sql`select 1`.then(
    () => undefined,
    (error: unknown) => error ?? new Error('failed'),
  )
  let cancel = () => {}
  const bound = new Promise<Error>((resolve) => {
    cancel = runtime.setTimer(pingMsMax, () => resolve(new Error(`no answer within ${pingMsMax / 1000} s`)))
  })
  const fault = await Promise.race([answer, bound])
  cancel()
  if (fault !== undefined) throw unavailable(address, fault)
}

/** Waits while the server cannot be reached. A refusal is final. */
async function waitUntilThere(
  sql: Sql,
  { address, logger, runtime, waitMs = waitMsDefault }: DatabaseOptions,
): Promise<void> {
  const deadlineMs = runtime.monotonicMs() + waitMs
  for (let pauseMs = 100; ; pauseMs = Math.min(pauseMs * 2, waitPauseMsMax)) {
    try {
      await sql`select 1`
      return
    } catch (error) {
      if (!isConnectionFault(error)) {
        throw new MailscoutError(
          'CONFIG_INVALID',
          `The database at ${describeAddress(address)} refuses us: ${errorMessage(error)}`,
          {
            cause: error,
          },
        )
      }
      if (runtime.monotonicMs() + pauseMs > deadlineMs) throw unavailable(address, error)
      logger.warn({ reason: errorMessage(error) }, `waiting for the database at ${describeAddress(address)}`)
      await sleep(runtime, pauseMs)
    }
  }
}

const unavailable = (address: DatabaseAddress, cause: unknown) =>
  new MailscoutError(
    'DATABASE_UNAVAILABLE',
    `The database at ${describeAddress(address)} does not answer: ${errorMessage(cause)}`,
    { cause },
  )
