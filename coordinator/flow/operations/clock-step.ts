/** Keeps tests and alerts going after the database's clock was set back. */
import { formatDuration } from '../../../common/durations.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { setStatementTimeout } from '../../store/db/connection.ts'
import {
  advanceClockMark,
  capFutureTimes,
  claimClockStep,
  restartSchedules,
} from '../../store/operations/clock-step.ts'
import { bringForward } from '../../store/queues/due-rows.ts'
import type { DatabaseContext } from '../context.ts'
import type { Queue } from '../queues/queue.ts'

export async function followClock(
  { database: { system }, logger }: DatabaseContext,
  queues: readonly Queue[],
): Promise<void> {
  if (await advanceClockMark(system)) return
  await system.begin(async (sql) => {
    const stepMs = await claimClockStep(sql)
    if (stepMs === null) return
    logger.warn(`the database's clock was set back by ${formatDuration(stepMs)}: testing all monitors anew`)
    // This changes every monitor.
    await setStatementTimeout(sql, 0)
    await restartSchedules(sql, stepMs)
    // Evaluation and alerting work out their next times anew. The other queues keep their spacing.
    for (const { rows, urgent } of queues) await bringForward(sql, rows, urgent ? null : stepMs)
    await capFutureTimes(sql, await databaseNowMs(sql))
  })
}
