/** Mailscout has a certificate for only one name, so a new name must not cut off the probes. */
import { MailscoutError } from '../../common/errors.ts'
import type { CoordinatorOptions } from '../../coordinator/app.ts'
import { atInstalledDatabase } from '../../coordinator/commands/backup.ts'
import { strandedProbes } from '../../coordinator/core/fleet/address-change.ts'
import { some } from '../../coordinator/core/operations/readiness/item.ts'
import { parseHostName } from '../../coordinator/settings/host-name.ts'
import { secretKeysFrom } from '../../coordinator/settings/keys/secret-keys.ts'
import { openSettings } from '../../coordinator/settings/stored.ts'
import { asAdministrator } from '../../coordinator/store/db/database.ts'
import { listMovingProbes } from '../../coordinator/store/fleet/address-change.ts'
import { readSettingRows } from '../../coordinator/store/settings/settings.ts'
import { isInstallation } from './find-trials.ts'

const namedMax = 5

/** `before`: the service's MAILSCOUT_HOST_NAME, which may be the mistake that is being corrected. */
export async function refuseStrandingProbes(options: CoordinatorOptions, before = ''): Promise<void> {
  const { config, runtime } = options
  const from = await Promise.try(parseHostName, before).catch(() => undefined)
  const to = config.https?.name
  if (from === undefined || to === undefined || from === to || !isInstallation(config.dataDir)) return
  await atInstalledDatabase(options, (address) =>
    asAdministrator({ ...options, address }, async (sql) => {
      const stored = openSettings(secretKeysFrom(config, runtime)(), await readSettingRows(sql))
      const probes = strandedProbes(await listMovingProbes(sql), { from, to }, stored.address_change ?? null)
      if (probes.length === 0) return
      const names = probes.slice(0, namedMax).map(({ name }) => name)
      throw new MailscoutError(
        'CONFLICT',
        `The probes ${some(names, probes.length)} know only ${from}, which would stop working. First ` +
          `announce https://${to} under Settings > Public URL, and retire any probe that is gone for good.`,
      )
    }),
  )
}
