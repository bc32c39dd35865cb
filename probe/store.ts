/**
 * The probe's database, for everything that must survive a restart. Each module creates its own tables. This
 * file opens, versions and closes the database, and runs all transactions.
 */
import { closeSync, existsSync, mkdirSync, openSync, renameSync } from 'node:fs'
import { dirname } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setAside } from '../common/data-files.ts'
import { errorMessage, MailscoutError } from '../common/errors.ts'
import { isDamagedSqlite } from '../common/folder-lock.ts'
import type { Logger } from '../common/log.ts'

/** Increment only if an older probe would misread a table. After a roll-back, it then does not start. */
const storeVersion = 1

/** How long to wait before retrying a failed write. */
export const storeRetryMs = 1000

/** Registers an action to run once the transaction is durable. If the transaction fails, none runs. */
export type AfterCommit = (action: () => void) => void

/** What a committed transaction survives: the end of this process, or also a power failure. */
export type Durability = 'process' | 'power'

export type Store = {
  readonly database: DatabaseSync
  /**
   * Runs `work`, which must be synchronous, and commits its writes, or rolls back if it throws. Then runs the
   * `afterCommit` actions in order. A nested call joins the outer transaction.
   *
   * By default the commit survives a power failure. Waiting for the disk is 90% of its cost.
   */
  transaction<T>(work: (afterCommit: AfterCommit) => T, through?: Durability): T
  /** How many transactions have failed since the start. */
  failures(): number
  close(): void
}

/** Throws STORE_UNREADABLE. `:memory:` gives a database that lasts as long as the process. */
export function openStore(path: string): Store {
  try {
    const database = openDatabase(path)
    checkVersion(database, path)
    return createStore(database)
  } catch (error) {
    if (error instanceof MailscoutError) throw error
    throw new MailscoutError(
      'STORE_UNREADABLE',
      `${path} cannot be opened (${errorMessage(error)}). ` +
        'If it is damaged, move it away: only unsent results are lost',
      { cause: error },
    )
  }
}

/** Call before `openStore`, which then starts empty. The coordinator sends the assignments again. */
export function setAsideDamagedStore(path: string, logger: Logger): void {
  if (!existsSync(path) || !isDamaged(path)) return
  const kept = setAside(path)
  for (const suffix of ['-wal', '-shm'])
    if (existsSync(path + suffix)) renameSync(path + suffix, kept + suffix)
  logger.warn(`repaired ${path}, which was damaged, and is kept as ${kept}: its unsent results are lost`)
}

/** For a probe that has run before. It starts anyway, because testing matters more. */
export function warnOfMissingStore(path: string, logger: Logger): void {
  if (existsSync(path)) return
  logger.warn(
    `${path} is missing, so an empty one is made: its unsent results are lost, unless you stop the probe ` +
      'and put it back. The coordinator sends everything else again',
  )
}

/** Reads every page, because damage in one table would otherwise end the probe at each start. */
function isDamaged(path: string): boolean {
  try {
    // Read-only, so that closing it does not write the log into a damaged file.
    using database = new DatabaseSync(path, { readOnly: true, timeout: 5000 })
    return database.prepare('PRAGMA quick_check(1)').get()?.quick_check !== 'ok'
  } catch (error) {
    return isDamagedSqlite(error)
  }
}

function openDatabase(path: string): DatabaseSync {
  if (path !== ':memory:') {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
    // Create the file here, because SQLite would make it world-readable. The -wal and -shm files inherit its
    // mode.
    closeSync(openSync(path, 'a', 0o600))
  }
  const database = new DatabaseSync(path, { timeout: 5000 })
  // FULL: every commit is synced to disk. That still allows 4,400 results a second, far more than a probe
  // needs.
  database.exec('PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA foreign_keys = ON')
  return database
}

function checkVersion(database: DatabaseSync, path: string): void {
  const found = Number(database.prepare('PRAGMA user_version').get()?.user_version ?? 0)
  if (found > storeVersion) {
    throw new MailscoutError(
      'STORE_UNREADABLE',
      `${path} was written by a newer version of Mailscout: run that version`,
    )
  }
  if (found < storeVersion) database.exec(`PRAGMA user_version = ${storeVersion}`)
}

function createStore(database: DatabaseSync): Store {
  const actions: (() => void)[] = []
  const afterCommit: AfterCommit = (action) => void actions.push(action)
  let failures = 0
  return {
    database,
    transaction(work, through = 'power') {
      if (database.isTransaction) return work(afterCommit)
      try {
        const value = commit(database, () => work(afterCommit), through)
        for (const action of actions.splice(0)) action()
        return value
      } catch (error) {
        actions.length = 0
        failures += 1
        throw error
      }
    },
    failures: () => failures,
    close: () => database.close(),
  }
}

function commit<T>(database: DatabaseSync, work: () => T, through: Durability): T {
  if (through === 'process') database.exec('PRAGMA synchronous = NORMAL')
  try {
    database.exec('BEGIN IMMEDIATE')
    const value = work()
    database.exec('COMMIT')
    return value
  } catch (error) {
    // A failed COMMIT may have rolled back by itself already.
    if (database.isTransaction) database.exec('ROLLBACK')
    throw error
  } finally {
    if (through === 'process') database.exec('PRAGMA synchronous = FULL')
  }
}
