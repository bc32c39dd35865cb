/** Keeps tests and alerts going after the database's clock was set back. */
import { formatDuration } from '../../../common/durations.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { setStatementTimeout } from '../../store/db/connection.ts'
import {
  advanceClockMark,
  capFutureTimes,
  claimClockStep,
  restartSchedules,
} from '../../store/fleet/clock-step.ts'
import type { DatabaseContext } from '../context.ts'

export async function followClock({ database: { system }, logger }: DatabaseContext): Promise<void> {
  if (await advanceClockMark(system)) return
  await system.begin(async (sql) => {
    const stepMs = await claimClockStep(sql)
    if (stepMs === null) return
    logger.warn(`the database's clock was set back by ${formatDuration(stepMs)}: testing all monitors anew`)
    // This changes every monitor.
    await setStatementTimeout(sql, 0)
    await restartSchedules(sql, stepMs)
    await capFutureTimes(sql, await databaseNowMs(sql))
  })
}
