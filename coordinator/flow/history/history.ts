/** Maintains the history: rolls up results hour by hour, and drops old weeks of results. */
import { dayMs, hourMs } from '../../../common/durations.ts'
import { addComingWeeks, defaultRetentionDays, dropOldestWeek } from '../../store/history/result-weeks.ts'
import {
  customersAfter,
  lockProgress,
  recomputeDay,
  rollUpDay,
  rollUpHour,
  saveProgress,
  takeStaleDays,
} from '../../store/history/rollups.ts'
import type { DatabaseContext } from '../context.ts'

type Context = Pick<DatabaseContext, 'database' | 'logger'>

const customersAtOnce = 50
const staleDaysAtOnce = 50

/** Processes the next batch. Returns false if there is nothing to do. */
export const rollUpNext = ({ database }: Context): Promise<boolean> =>
  database.system.begin(async (sql) => {
    const progress = await lockProgress(sql)
    if (progress === undefined) return false
    const { until_ms, customer_id, is_due } = progress
    if (!is_due) {
      for (const day of await takeStaleDays(sql, until_ms, staleDaysAtOnce))
        await recomputeDay(sql, day, until_ms)
      return true
    }
    const customers = await customersAfter(sql, customer_id, customersAtOnce)
    const endMs = until_ms + hourMs
    await rollUpHour(sql, customers, until_ms)
    if (endMs % dayMs === 0) await rollUpDay(sql, customers, endMs - dayMs)
    const last = customers[customersAtOnce - 1] ?? null
    await saveProgress(sql, last === null ? endMs : until_ms, last)
    return true
  })

/** `retentionDays` is null if the operator has not set it. */
export async function rotateWeeks(
  { database, logger }: Context,
  retentionDays: number | null,
): Promise<void> {
  const { system } = database
  await addComingWeeks(system)
  const days = retentionDays ?? (await defaultRetentionDays(system))
  if (!Number.isFinite(days)) return
  for (;;) {
    const table = await dropOldestWeek(system, days)
    if (table === null) return
    logger.info({ table, days }, 'a week of old results was dropped')
  }
}
