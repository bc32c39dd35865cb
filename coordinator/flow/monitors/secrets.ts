/** Finds stored passwords that cannot be decrypted, and re-encrypts those that use an old key. */

import { isMailscoutError, MailscoutError } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import { type ReadSecretKeys, type SecretKeys, whereKeysAre } from '../../settings/keys/secret-keys.ts'
import { openLogin, sealLogin } from '../../settings/probe-mail.ts'
import { openSetting, sealSetting } from '../../settings/stored.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Database } from '../../store/db/database.ts'
import { lockLoginsWithKeys, replaceLogin } from '../../store/fleet/probe-mail.ts'
import {
  countSecretsWithOtherKeys,
  lockSecretsWithOtherKeys,
  replaceSecret,
  type SecretName,
} from '../../store/monitors/secrets.ts'
import { lockSettings, readSettingRows, saveSetting } from '../../store/settings/settings.ts'

/** Only logs the error, because a wrong key affects only the monitors that log in. */
export async function logUnreadableSecrets(
  { database, logger }: { database: Database; logger: Logger },
  secretKeys: ReadSecretKeys,
): Promise<void> {
  const error = await errorOfSecrets(database, secretKeys)
  if (error !== null) logger.error({ code: error.code }, `monitors cannot log in: ${error.message}`)
}

/** Why stored passwords cannot be decrypted, or null if all can. */
export async function errorOfSecrets(
  database: Database,
  secretKeys: ReadSecretKeys,
): Promise<MailscoutError | null> {
  try {
    const count = await countSecretsWithOtherKeys(database.system, secretKeys().ids)
    return count === 0 ? null : unreadable(count)
  } catch (error) {
    if (!isMailscoutError(error)) throw error
    return error
  }
}

/** Small enough that a probe or a monitor edit never waits long for a locked secret. */
const secretsAtOnce = 100

/**
 * Re-encrypts every password that does not use the current key, and returns how many. It is safe to interrupt
 * and rerun. Throws SECRET_UNREADABLE at the end if some match none of the keys.
 */
export async function rotateSecrets(database: Database, keys: SecretKeys): Promise<number> {
  let rotated = 0
  let last: SecretName | undefined
  do {
    last = await database.system.begin(async (sql) => {
      const secrets = await lockSecretsWithOtherKeys(sql, keys.current, last, secretsAtOnce)
      for (const secret of secrets.filter(({ key_id }) => keys.ids.includes(key_id))) {
        await replaceSecret(sql, keys.encrypt(secret, keys.decrypt(secret)))
        rotated += 1
      }
      return secrets.at(-1)
    })
  } while (last !== undefined)
  rotated += await database.system.begin((sql) => rotateSettings(sql, keys))
  rotated += await database.system.begin((sql) => rotateProbeLogins(sql, keys))
  const left = await countSecretsWithOtherKeys(database.system, keys.ids)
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

async function rotateProbeLogins(sql: Sql, keys: SecretKeys): Promise<number> {
  const oldIds = keys.ids.filter((id) => id !== keys.current)
  const rows = await lockLoginsWithKeys(sql, oldIds)
  for (const row of rows) await replaceLogin(sql, sealLogin(keys, row.id, openLogin(keys, row)))
  return rows.length
}

const unreadable = (count: number): MailscoutError =>
  new MailscoutError('SECRET_UNREADABLE', `Stored passwords with a missing key: ${count}. ${whereKeysAre}`)
