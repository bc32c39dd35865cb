/**
 * A kernel file lock, which works across containers and is released however the process exits. Node has no
 * `flock`, but SQLite takes such a lock for an exclusive transaction.
 */
import { DatabaseSync } from 'node:sqlite'

const sqliteBusy = 5
/** A connection that is garbage collected would release its lock. */
const held = new Set<DatabaseSync>()

/**
 * Returns a function that releases the lock, or null if the lock is taken. The process must not open the file
 * in any other way, because closing it releases the lock too.
 */
export function tryLock(path: string): (() => void) | null {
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
