/** The coverage of monitors that have just been saved, with the channels that this installation has. */
import { sendsMail } from '../../../common/monitor-types/kinds.ts'
import { channelsWithoutAccount } from '../../channels/live-settings.ts'
import { slowedWarning } from '../../core/monitors/quotas/sharing-warnings.ts'
import { trialWarnings } from '../../core/monitors/setting-warnings.ts'
import type { Coverage } from '../../core/monitors/time-to-alert/coverage.ts'
import { isConsole } from '../../core/notifications/sms/delivery.ts'
import { deriveAll } from '../../flow/monitors/derive.ts'
import { readCoverage } from '../../store/monitors/coverage.ts'
import type { Tx } from '../actor.ts'

export function coverageOfSaved({ sql, settings, setup }: Tx, ids: string[]): Promise<Coverage[]> {
  const hasSms = setup?.isDemo || !settings.gateways.every(isConsole)
  const others = channelsWithoutAccount(settings)
  return readCoverage(sql, ids, hasSms ? others : ['sms', ...others], async (rows) => {
    const { derived } = await deriveAll(
      { sql, settings },
      rows.filter(({ kind }) => sendsMail(kind)),
    )
    const sharing = derived.values()
    return rows.map((row) => [
      ...slowedWarning(row),
      ...((sendsMail(row.kind) && sharing.next().value?.warnings()) || []),
      ...trialWarnings(row.trials, row.accept_echo),
    ])
  })
}
