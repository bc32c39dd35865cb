import type { DatabaseContext } from '../flow/context.ts'
import { repeat, type Stop } from '../helpers/background.ts'
import { saveHeartbeat, signOff } from '../store/fleet/probe-link.ts'

/**
 * A coordinator without a heartbeat counts as dead after 5 s (store/notifications/claim.ts) and 10 s
 * (store/evaluation/evidence.ts).
 */
const beatMs = 1_000

/** Records in the database that this coordinator is alive, for the other coordinators and its successor. */
export async function startHeartbeat(context: DatabaseContext): Promise<Stop> {
  const { database, coordinatorId, logger } = context
  await saveHeartbeat(database.system, coordinatorId)
  let wasUnavailable = false
  const stopBeating = repeat(context, 'heartbeat', beatMs, async () => {
    try {
      await saveHeartbeat(database.system, coordinatorId)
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
