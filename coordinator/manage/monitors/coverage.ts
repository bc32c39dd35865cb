/** The coverage of monitors that have just been saved, with the channels that this installation has. */
import { channelsWithoutAccount } from '../../channels/live-settings.ts'
import type { Coverage } from '../../core/monitors/time-to-alert/coverage.ts'
import { isConsole } from '../../core/notifications/sms/delivery.ts'
import { readCoverage } from '../../store/monitors/coverage.ts'
import type { Tx } from '../actor.ts'

export function coverageOfSaved({ sql, settings, setup }: Tx, ids: string[]): Promise<Coverage[]> {
  const hasSms = setup?.isDemo || !settings.gateways.every(isConsole)
  const others = channelsWithoutAccount(settings)
  return readCoverage(sql, ids, hasSms ? others : ['sms', ...others])
}
