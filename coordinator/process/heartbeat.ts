import type { DatabaseContext } from '../flow/context.ts'
import { watchAbsences } from '../flow/operations/absence.ts'
import { repeat, reportFailure, type Stop } from '../helpers/background.ts'
import { isDatabaseUnavailable } from '../store/db/errors.ts'
import { saveHeartbeat, signOff } from '../store/fleet/probe-link.ts'
import type { Watchdog } from './self-monitoring/watchdog.ts'

/**
 * A coordinator without a heartbeat counts as dead after 5 s (store/notifications/claim.ts) and 10 s
 * (store/evaluation/evidence.ts).
 */
const beatMs = 1_000

/**
 * Records in the database that this coordinator is alive, for the other coordinators and its successor. With
 * a `watchdog`, it also tells the operator of a time in which none was.
 */
export async function startHeartbeat(context: DatabaseContext, watchdog?: Watchdog): Promise<Stop> {
  const { database, coordinatorId, logger } = context
  const noteAbsence = watchdog && watchAbsences(context, () => watchdog.alerts.alertedForMs)
  async function beat(): Promise<void> {
    // Without its heartbeat, a coordinator would lose its work to the others.
    await noteAbsence?.().catch((error: unknown) => {
      if (isDatabaseUnavailable(error)) throw error
      reportFailure(logger, 'reporting an absence', error)
    })
    await saveHeartbeat(database.system, coordinatorId)
  }
  await beat()
  let wasUnavailable = false
  const stopBeating = repeat(context, 'heartbeat', beatMs, async () => {
    try {
      await beat()
      if (wasUnavailable) logger.info('the database is back')
      wasUnavailable = false
    } catch (error) {
      wasUnavailable = true
      throw error
    }
  })
  return async () => {
    await stopBeating()
    await signOff(database.system, coordinatorId)
  }
}
