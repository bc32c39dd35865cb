import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import { repeat, reportFailure, type Stop } from '../helpers/background.ts'
import type { Database } from '../store/db/database.ts'
import type { InstallationSettings } from './installation-settings.ts'

/** Polls in case a notification is lost, or a missing key has been added. */
const pollMs = 10_000
const jobName = 'reading the settings'

export async function followSettings(
  settings: InstallationSettings,
  { database, runtime, logger }: { database: Database; runtime: Runtime; logger: Logger },
): Promise<Stop> {
  await settings.load(database.system)
  const reload = () =>
    settings.load(database.system).catch((error: unknown) => reportFailure(logger, jobName, error))
  const unlisten = await database.listen('settings', reload, reload)
  const stopPolling = repeat({ runtime, logger }, jobName, pollMs, reload)
  return async () => {
    await stopPolling()
    await unlisten()
  }
}
