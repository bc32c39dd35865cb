import { silentLogger as logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { ProbePlan } from '../built-in/host.ts'
import type { CoordinatorConfig } from '../config.ts'
import { secretKeysFrom } from '../keys/secret-keys.ts'
import { openSettings } from '../settings/stored.ts'
import { readSettingRows } from '../store/access/settings.ts'
import { asAdministrator } from '../store/db/database.ts'
import { actAsOwner } from '../store/db/examine.ts'
import { runningConnection } from '../store/embedded/embedded.ts'

/** What the built-in probe gets from the dashboard's settings. The database must be running. */
export async function readProbePlan(config: CoordinatorConfig, runtime: Runtime): Promise<ProbePlan> {
  const { dataDir, databaseUrl, allowTargets } = config
  const address = databaseUrl ?? (await runningConnection({ dataDir, logger, runtime }))
  const rows = await asAdministrator({ address, logger, runtime, waitMs: 0 }, (pool) =>
    pool.begin(async (sql) => {
      await actAsOwner(sql)
      return await readSettingRows(sql)
    }),
  )
  const stored = openSettings(secretKeysFrom(config, runtime)(), rows)
  return {
    account: stored.mail_account ?? null,
    networks: [...(allowTargets ?? []), ...(stored.monitored_networks ?? [])],
  }
}
