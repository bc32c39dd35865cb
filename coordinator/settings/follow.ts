/** Keeps the settings of this coordinator up to date with what any coordinator stores. */
import { errorMessage } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import { repeat, type Stop } from '../repeat.ts'
import type { Database } from '../store/db/database.ts'
import type { InstallationSettings } from './installation-settings.ts'

/** In case a notification is lost, or a missing key has arrived. */
const pollMs = 10_000

export async function followSettings(
  settings: InstallationSettings,
  { database, runtime, logger }: { database: Database; runtime: Runtime; logger: Logger },
): Promise<Stop> {
  await settings.load(database.system)
  const reload = () =>
    settings
      .load(database.system)
      .catch((error: unknown) => logger.warn({ reason: errorMessage(error) }, 'could not read the settings'))
  const unlisten = await database.listen('settings', reload, reload)
  const stopPolling = repeat(runtime, pollMs, reload)
  return async () => {
    await stopPolling()
    await unlisten()
  }
}
