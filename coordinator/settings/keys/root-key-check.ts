/** A coordinator with the wrong root key would lose its probes, and every responder would ignore it. */
import { join } from 'node:path'
import { MailscoutError } from '../../../common/errors.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { type RootKeyProblem, rootKeyProblem } from '../../core/operations/root-key.ts'
import type { SqlPool } from '../../store/db/connection.ts'
import { hasStartedBefore, lockRootKeys, readRootKeyRecord } from '../../store/operations/root-keys.ts'
import { restoreKeysAdvice } from './advice.ts'
import { substituteKey } from './lost-keys.ts'
import { type CoordinatorKeys, findCoordinatorKeys, loadCoordinatorKeys } from './signing-keys.ts'

const problems: Record<RootKeyProblem, (folder: string) => string> = {
  missing: (folder) =>
    `${folder} has no root key (root.pem or root.pub), but this installation's probes and responders ` +
    'depend on one. Check DATA_DIR.',
  replaced: (folder) => `The root key in ${folder} has been replaced.`,
  foreign: (folder) =>
    `The root key in ${folder} is not the one that belongs to this database. Check DATA_DIR.`,
}

/** Creates the keys only if nothing depends on earlier ones. Throws KEY_UNREADABLE. */
export function openCoordinatorKeys(
  pool: SqlPool,
  dataDir: string,
  runtime: Runtime,
): Promise<CoordinatorKeys> {
  return pool.begin(async (sql) => {
    // Coordinators that share a new folder must not each create a key.
    await lockRootKeys(sql)
    const found = findCoordinatorKeys(dataDir, runtime)
    const problem = rootKeyProblem(found?.rootKid ?? null, await readRootKeyRecord(sql))
    if (problem === null) {
      if (found === null && (await hasStartedBefore(sql))) substituteKey(dataDir, 'root.pem')
      return found ?? loadCoordinatorKeys(dataDir, runtime)
    }
    const folder = join(dataDir, 'keys')
    throw new MailscoutError(
      'KEY_UNREADABLE',
      `${problems[problem](folder)}\nIf no copy of the current key is left, make a new one with ` +
        `"mailscout replace-root-key" (docs/operation/backups.md).\n${restoreKeysAdvice(folder)}`,
    )
  })
}
