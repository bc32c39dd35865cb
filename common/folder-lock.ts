/**
 * A kernel file lock, which works across containers and is released however the process exits. Node has no
 * `flock`, but SQLite takes such a lock for an exclusive transaction.
 */
import { truncateSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'

const sqliteBusy = 5
/** SQLITE_CORRUPT and SQLITE_NOTADB. */
const sqliteDamage = [11, 26]
/** A connection that is garbage collected would release its lock. */
const held = new Set<DatabaseSync>()

/** The low byte of an extended result code is the primary one. */
export const isDamagedSqlite = (error: unknown): boolean =>
  sqliteDamage.includes(((error as { errcode?: number }).errcode ?? 0) & 0xff)

/**
 * Returns a function that releases the lock, or null if the lock is taken. The process must not open the file
 * in any other way, because closing it releases the lock too.
 */
export function tryLock(path: string): (() => void) | null {
  try {
    return lock(path)
  } catch (error) {
    if (!isDamagedSqlite(error)) throw error
    // The file is meant to be empty. It is not replaced, as two processes could then lock different files.
    truncateSync(path)
    return lock(path)
  }
}

function lock(path: string): (() => void) | null {
  const file = new DatabaseSync(path)
  try {
    file.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE')
  } catch (error) {
    file.close()
    if ((error as { errcode?: number }).errcode === sqliteBusy) return null
    throw error
  }
  held.add(file)
  return () => {
    if (held.delete(file)) file.close()
  }
}
