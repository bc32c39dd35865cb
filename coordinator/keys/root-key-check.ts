/** A coordinator with the wrong root key would lose its probes, and every responder would ignore it. */
import { join } from 'node:path'
import { MailscoutError } from '../../common/errors.ts'
import { type RootKeyProblem, rootKeyProblem } from '../core/fleet/root-key.ts'
import type { Sql } from '../store/db/connection.ts'
import { readRootKeyRecord } from '../store/fleet/root-keys.ts'
import { restoreKeysAdvice } from './advice.ts'

const problems: Record<RootKeyProblem, (folder: string) => string> = {
  missing: (folder) =>
    `${folder} has no root key (root.pem or root.pub), but this installation's probes and responders ` +
    'depend on one. Check DATA_DIR.',
  replaced: (folder) => `The root key in ${folder} has been replaced.`,
  foreign: (folder) =>
    `The root key in ${folder} is not the one that belongs to this database. Check DATA_DIR.`,
}

/** `ownKid` is null if the folder has no root key. Throws KEY_UNREADABLE. */
export async function requireInstalledRootKey(
  sql: Sql,
  dataDir: string,
  ownKid: string | null,
): Promise<void> {
  const problem = rootKeyProblem(ownKid, await readRootKeyRecord(sql))
  if (problem === null) return
  const folder = join(dataDir, 'keys')
  throw new MailscoutError(
    'KEY_UNREADABLE',
    `${problems[problem](folder)}\nIf no copy of the current key is left, make a new one with ` +
      `"mailscout replace-root-key" (docs/guides/root-key.md).\n${restoreKeysAdvice(folder)}`,
  )
}
