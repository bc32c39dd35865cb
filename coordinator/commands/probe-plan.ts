import type { Runtime } from '../../common/runtime.ts'
import type { CoordinatorConfig } from '../config.ts'
import { secretKeysFrom } from '../settings/keys/secret-keys.ts'
import { builtInMailOf } from '../settings/mail-account.ts'
import { openSettings } from '../settings/stored.ts'
import { actAsOwner } from '../store/db/examine.ts'
import { readSettingRows } from '../store/settings/settings.ts'
import { inRunningDatabase } from './running-database.ts'

/** What the built-in probe gets from the dashboard's settings. The database must be running. */
export async function readProbePlan(config: CoordinatorConfig, runtime: Runtime) {
  const rows = await inRunningDatabase(config, runtime, async (sql) => {
    await actAsOwner(sql)
    return await readSettingRows(sql)
  })
  const stored = openSettings(secretKeysFrom(config, runtime)(), rows)
  return {
    mail: builtInMailOf(stored.mail_account ?? null, rows),
    password: stored.mail_account?.password,
    networks: [...(config.allowTargets ?? []), ...(stored.monitored_networks ?? [])],
  }
}
