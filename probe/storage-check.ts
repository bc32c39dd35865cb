/** Finds out whether the store can be written, also on a probe that has no tests to record. */
import { minuteMs, secondMs } from '../common/durations.ts'
import { isSystemError } from '../common/host/failure.ts'
import type { Runtime } from '../common/runtime.ts'
import type { StorageProblem } from '../common/wire/results.ts'
import type { Store } from './store.ts'

const sqliteFull = 13
/** SQLITE_BUSY, SQLITE_READONLY, SQLITE_IOERR and SQLITE_CANTOPEN. Damage is repaired by a restart. */
const sqliteFailing = [5, 8, 10, 14]

/** Undefined for an error that does not come from the disk. */
export function storageProblemOf(error: unknown): StorageProblem | undefined {
  // The low byte of an extended result code is the primary one.
  const code = error instanceof Error && 'errcode' in error ? Number(error.errcode) & 0xff : 0
  const isOneOf = (...names: string[]) => names.some((name) => isSystemError(error, name))
  if (code === sqliteFull || isOneOf('ENOSPC', 'EDQUOT')) return 'full'
  return sqliteFailing.includes(code) || isOneOf('EROFS', 'EIO') ? 'failing' : undefined
}

const routine = { everyMs: minuteMs, bytes: 16 }
/** A small write may still fit on a full disk, and the problem would then come and go. */
const afterFailure = { everyMs: 2 * secondMs, bytes: 1024 * 1024 }

export type StorageCheck = () => StorageProblem | undefined

/** The check makes a trial write if its last answer is too old. */
export function createStorageCheck(store: Store, runtime: Pick<Runtime, 'monotonicMs'>): StorageCheck {
  let problem: StorageProblem | undefined
  let checkedMs = Number.NEGATIVE_INFINITY
  let knownFailures = 0
  return () => {
    const isInDoubt = problem !== undefined || store.failures() > knownFailures
    const { everyMs, bytes } = isInDoubt ? afterFailure : routine
    if (runtime.monotonicMs() - checkedMs < everyMs) return problem
    problem = tryWrite(store, bytes)
    checkedMs = runtime.monotonicMs()
    knownFailures = store.failures()
    return problem
  }
}

function tryWrite(store: Store, bytes: number): StorageProblem | undefined {
  try {
    store.transaction(() =>
      store.database.exec(`
        CREATE TABLE IF NOT EXISTS trial_write (one INTEGER PRIMARY KEY, filler BLOB);
        INSERT OR REPLACE INTO trial_write VALUES (1, randomblob(${bytes}))`),
    )
    store.database.exec('DELETE FROM trial_write')
    return undefined
  } catch (error) {
    return storageProblemOf(error) ?? 'failing'
  }
}
