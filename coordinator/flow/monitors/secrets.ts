/** The stored passwords and their keys: which cannot be read, and what is still under an old key. */

import { isMailscoutError, MailscoutError } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import { type ReadSecretKeys, type SecretKeys, whereKeysAre } from '../../keys/secret-keys.ts'
import { openSetting, sealSetting } from '../../settings/stored.ts'
import { lockSettings, readSettingRows, saveSetting } from '../../store/access/settings.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Database } from '../../store/db/database.ts'
import {
  countSecretsBeyond,
  lockSecretsBeyond,
  replaceSecret,
  type SecretName,
} from '../../store/monitors/secrets.ts'

/** Only the monitors that log in suffer from a wrong key: the coordinator goes on without them. */
export async function logUnreadableSecrets(
  { database, logger }: { database: Database; logger: Logger },
  secretKeys: ReadSecretKeys,
): Promise<void> {
  const error = await errorOfSecrets(database, secretKeys)
  if (error !== null) logger.error({ code: error.code }, `monitors cannot log in: ${error.message}`)
}

/** Why stored passwords cannot be read; null: all can. */
export async function errorOfSecrets(
  database: Database,
  secretKeys: ReadSecretKeys,
): Promise<MailscoutError | null> {
  try {
    const count = await countSecretsBeyond(database.system, secretKeys().ids)
    return count === 0 ? null : unreadable(count)
  } catch (error) {
    if (!isMailscoutError(error)) throw error
    return error
  }
}

/** Few enough that a probe or a change of a monitor never waits long for one of them. */
const secretsAtOnce = 100

/**
 * Encrypts each password anew that is not under the current key, and returns how many. It may be interrupted
 * at any moment and begun again. Throws SECRET_UNREADABLE at the end if some have none of the keys.
 */
export async function rotateSecrets(database: Database, keys: SecretKeys): Promise<number> {
  let rotated = 0
  let last: SecretName | undefined
  do {
    last = await database.system.begin(async (sql) => {
      const secrets = await lockSecretsBeyond(sql, keys.current, last, secretsAtOnce)
      for (const secret of secrets.filter(({ key_id }) => keys.ids.includes(key_id))) {
        await replaceSecret(sql, keys.encrypt(secret, keys.decrypt(secret)))
        rotated += 1
      }
      return secrets.at(-1)
    })
  } while (last !== undefined)
  rotated += await database.system.begin((sql) => rotateSettings(sql, keys))
  const left = await countSecretsBeyond(database.system, keys.ids)
  if (left > 0) throw unreadable(left)
  return rotated
}

async function rotateSettings(sql: Sql, keys: SecretKeys): Promise<number> {
  await lockSettings(sql)
  const rows = await readSettingRows(sql)
  const old = rows.filter(({ key_id }) => key_id !== keys.current && keys.ids.includes(key_id))
  for (const row of old) await saveSetting(sql, sealSetting(keys, row.name, openSetting(keys, row)))
  return old.length
}

const unreadable = (count: number): MailscoutError =>
  new MailscoutError('SECRET_UNREADABLE', `Stored passwords with a missing key: ${count}. ${whereKeysAre}`)
