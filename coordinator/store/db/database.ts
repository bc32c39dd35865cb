/**
 * The database as the rest of the coordinator sees it.
 *
 * Startup: wait for the server → roles → migrations → pools with the privileges of `mailscout_app`.
 *
 * See connection.ts for how values look in rows and parameters. `now()` in SQL is the clock that all
 * coordinators share.
 */
import { errorMessage, MailscoutError } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import { type Runtime, sleep } from '../../../common/runtime.ts'
import { defaultPoolSizes, type PoolSizes } from '../../core/operations/connection-budget.ts'
import type { DatabaseProblem } from '../../core/operations/self-monitoring.ts'
import { connect, type DatabaseAddress, describeAddress, type Sql, type SqlPool } from './connection.ts'
import { isConnectionLost, isPoolerRefusal, WrongSessionError } from './errors.ts'
import { Listener } from './listener.ts'
import { type Migration, migrate, migrationsFolder, readMigrations } from './migrate.ts'
import { appRole, prepareRoles } from './roles.ts'
import { prepareServerRole } from './server-role.ts'
import { Supervisor } from './supervisor.ts'

/** What a worker process needs to connect to an already migrated database. */
export type DatabaseAccess = { address: DatabaseAddress; systemRole: string; poolSizes: PoolSizes }

export type Database = {
  readonly access: DatabaseAccess
  /** Sees the rows of all customers. For the flows. */
  readonly system: SqlPool
  /**
   * Like `system`, for the single statements between a notification's commit and its sending. On a connection
   * of their own they wait for no other work, and keep their plans. They must look rows up by index.
   */
  readonly sender: Sql
  /**
   * A transaction that sees and writes only this customer's rows. Use it for everything done on a customer's
   * behalf, so that even a query without a condition cannot expose another customer's rows.
   */
  asCustomer<T>(customerId: string, work: (sql: Sql) => Promise<T>): Promise<T>
  /**
   * Calls `onPayload` for each NOTIFY. Any sent while the connection is down are lost, so `onListening` is
   * called on every connect: poll the tables then. The returned function unsubscribes.
   */
  listen(
    channel: string,
    onPayload: (payload: string) => void,
    onListening?: () => void,
  ): Promise<() => Promise<void>>
  notify(channel: string, payload?: string): Promise<void>
  /** The database's clock, ms since the epoch. */
  nowMs(): Promise<number>
  /** Throws DATABASE_UNAVAILABLE unless this process can write, and a write succeeds within 2 s. */
  ping(): Promise<void>
  /** Why this process cannot write, as of the last second or two. Null if it can. */
  problem(): DatabaseProblem | null
  close(): Promise<void>
}

export type DatabaseOptions = {
  address: DatabaseAddress
  logger: Logger
  runtime: Runtime
  migrations?: string
  /** How long to wait for a server that is not up yet, for example if both are started together. */
  waitMs?: number
  poolSizes?: PoolSizes
  /** May refuse the database, before anything in it has changed. */
  inspect?: (pool: SqlPool) => Promise<void>
  beforeMigrations?: (pool: SqlPool, known: Migration[]) => Promise<void>
}

const waitMsDefault = 60_000
const waitPauseMsMax = 2_000
/**
 * Statements of the flows are short, but may have to wait for a checkpoint on a slow disk. A connection that
 * has gone silent is replaced a few seconds after this (driver/deadlines.ts), which must be within 30 s.
 */
const systemStatementMsMax = 25_000
/** A person is waiting for the answer. */
const customerStatementMsMax = 10_000
/** Rows are locked for milliseconds. A longer wait means that something hangs. */
const lockMsMax = 10_000
const migrationLockMsMax = 5 * 60_000
const closeSecondsMax = 5

/**
 * Throws DATABASE_UNAVAILABLE if the database cannot be reached within `waitMs`, CONFIG_INVALID if it refuses
 * the connection or lacks our session settings, and the errors of `prepareRoles` and `migrate`.
 */
export async function openDatabase(options: DatabaseOptions): Promise<Database> {
  const { migrations: folder = migrationsFolder, beforeMigrations } = options
  const systemRole = await asAdministrator(options, async (pool) => {
    await options.inspect?.(pool)
    await prepareRoles(pool)
    await beforeMigrations?.(pool, await readMigrations(folder))
    await migrate(pool, { folder, logger: options.logger })
    return await prepareServerRole(pool, options.logger)
  })
  const database = openPrepared(options, systemRole)
  try {
    // Starting a transaction verifies the connection's session settings.
    await database.system.begin(async () => {})
    return database
  } catch (error) {
    await database.close()
    throw error instanceof WrongSessionError ? refusal(options.address, error) : error
  }
}

/** Runs `work` on one connection as the URL's user, with all rows visible and no statement timeout. */
export async function asAdministrator<T>(
  options: DatabaseOptions,
  work: (pool: SqlPool) => Promise<T>,
): Promise<T> {
  const { address } = options
  const preparing = connect(address, {
    name: 'migration',
    connectionsMax: 1,
    customer: '*',
    statementMsMax: 0,
    lockMsMax: migrationLockMsMax,
  })
  try {
    await waitUntilReachable(preparing, options)
    return await work(preparing)
  } finally {
    await preparing.end({ timeout: closeSecondsMax })
  }
}

export const sessionsOf = (systemRole: string) =>
  ({
    system: { role: systemRole, customer: '*', statementMsMax: systemStatementMsMax, lockMsMax },
    customer: { role: appRole, statementMsMax: customerStatementMsMax, lockMsMax },
  }) as const

/** For a database that already has its roles and migrations. It connects when it is first used. */
export function openPrepared(options: DatabaseOptions, systemRole: string): Database {
  const { address, runtime, logger, poolSizes = defaultPoolSizes } = options
  const { system: session, customer } = sessionsOf(systemRole)
  const system = connect(address, {
    ...session,
    name: 'system',
    connectionsMax: poolSizes.system,
    // The sender has the other one.
    statementConnectionsMax: Math.max(1, poolSizes.system - 1),
  })
  const sender = connect(address, { ...session, name: 'sender', connectionsMax: 1, isByIndex: true })
  const customers = connect(address, { ...customer, name: 'customer', connectionsMax: poolSizes.customers })
  const checkPool = connect(address, { ...session, name: 'write check', connectionsMax: 1 })
  const listener = new Listener(address, { ...session, name: 'listener' })
  const workPools = [system, sender, customers]
  const supervisor = new Supervisor({ workPools, checkPool, listener }, runtime, logger)
  return {
    access: { address, systemRole, poolSizes },
    system,
    sender,
    asCustomer: (customerId, work) => asCustomer(customers, customerId, work),
    listen: (channel, onPayload, onListening) => listener.listen({ channel, onPayload, onListening }),
    async notify(channel, payload = '') {
      await system`select pg_notify(${channel}, ${payload})`
    },
    nowMs: () => readNow(system),
    async ping() {
      const error = await supervisor.check()
      if (error !== null) throw unavailable(address, error, 'cannot be written to')
    },
    problem: () => supervisor.problem(),
    async close() {
      supervisor.stop()
      await Promise.all([
        ...[...workPools, checkPool].map((pool) => pool.end({ timeout: closeSecondsMax })),
        listener.pool.end({ timeout: 0 }),
      ])
    },
  }
}

const uuid = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/

export async function asCustomer<T>(
  pool: SqlPool,
  customerId: string,
  work: (sql: Sql) => Promise<T>,
): Promise<T> {
  // `*` would expose all rows. The policies compare text, so the UUID must be lowercase.
  if (!uuid.test(customerId))
    throw new MailscoutError('REQUEST_INVALID', 'customer_id must be a lowercase UUID', {
      field: 'customer_id',
    })
  return await withRowsOf(pool, customerId, work)
}

/** `customerId` may be `*` for all customers. */
export function withRowsOf<T>(pool: SqlPool, customerId: string, work: (sql: Sql) => Promise<T>): Promise<T> {
  return pool.begin(async (sql) => {
    // `true` limits a setting to this transaction. A session setting would leak to the connection's next
    // user. The role is set too, in case a pooler is switched to transaction mode and hands out another
    // pool's session.
    await sql`select set_config('app.customer', ${customerId}, true), set_config('role', ${appRole}, true)`
    return await work(sql)
  })
}

export async function readNow(sql: Sql): Promise<number> {
  const [row] = await sql<{ now: number }[]>`select now()`
  return row?.now ?? Number.NaN
}

/** Retries while the server is unreachable. A rejected connection is not retried. */
async function waitUntilReachable(
  pool: SqlPool,
  { address, logger, runtime, waitMs = waitMsDefault }: DatabaseOptions,
): Promise<void> {
  const deadlineMs = runtime.monotonicMs() + waitMs
  for (let pauseMs = 100; ; pauseMs = Math.min(pauseMs * 2, waitPauseMsMax)) {
    try {
      await pool.begin(async () => {})
      return
    } catch (error) {
      if (!isConnectionLost(error) || isPoolerRefusal(error)) throw refusal(address, error)
      if (runtime.monotonicMs() + pauseMs > deadlineMs) throw unavailable(address, error, 'does not answer')
      logger.warn({ reason: errorMessage(error) }, `waiting for the database at ${describeAddress(address)}`)
      await sleep(runtime, pauseMs)
    }
  }
}

const refusal = (address: DatabaseAddress, cause: unknown) =>
  new MailscoutError(
    'CONFIG_INVALID',
    cause instanceof WrongSessionError
      ? cause.message
      : `The database at ${describeAddress(address)} cannot be used: ${errorMessage(cause)}`,
    { cause },
  )

const unavailable = (address: DatabaseAddress, cause: unknown, what: string) =>
  new MailscoutError(
    'DATABASE_UNAVAILABLE',
    `The database at ${describeAddress(address)} ${what}: ${errorMessage(cause)}`,
    { cause },
  )
