/** Maintains the history: rolls up results hour by hour, and drops old weeks of results. */
import { dayMs, hourMs } from '../../../common/durations.ts'
import { addComingWeeks, defaultRetentionDays, dropOldestWeek } from '../../store/history/result-weeks.ts'
import {
  customersAfter,
  hoursToRollUp,
  lockProgress,
  type MonitorDay,
  type Progress,
  recomputeDay,
  rollUpDay,
  rollUpHour,
  saveProgress,
  staleRollups,
  takeStaleDays,
} from '../../store/history/rollups.ts'
import type { DatabaseContext, Transaction } from '../context.ts'
import { oneByOne, type Queue } from '../queues/queue.ts'

type Context = Pick<DatabaseContext, 'database' | 'logger'>

const customersAtOnce = 50
const staleDaysAtOnce = 50

export const rollupQueue = (): Queue<Progress> => ({
  rows: hoursToRollUp,
  title: 'Hourly history',
  async claim(sql, { isDue }) {
    const progress = await lockProgress(sql, isDue)
    return progress === undefined ? [] : [progress]
  },
  keyOf: () => 'true',
  handle: oneByOne(rollUp),
})

async function rollUp({ sql }: Transaction, { until_ms, customer_id }: Progress): Promise<void> {
  const customers = await customersAfter(sql, customer_id, customersAtOnce)
  const endMs = until_ms + hourMs
  await rollUpHour(sql, customers, until_ms)
  if (endMs % dayMs === 0) await rollUpDay(sql, customers, endMs - dayMs)
  const last = customers[customersAtOnce - 1] ?? null
  await saveProgress(sql, last === null ? endMs : until_ms, last)
}

/** Recomputes the days for which results arrived after their roll-up. */
export const staleRollupQueue = (): Queue<MonitorDay & { progress: Progress }> => ({
  rows: staleRollups,
  title: 'Correction of the history',
  async claim(sql, selection) {
    const progress = await lockProgress(sql)
    if (progress === undefined) return []
    const days = await takeStaleDays(sql, selection, progress.until_ms, staleDaysAtOnce)
    return days.map((day) => ({ ...day, progress }))
  },
  keyOf: ({ monitor_id }) => monitor_id,
  handle: oneByOne(({ sql }, day) => recomputeDay(sql, day, day.progress.until_ms)),
  // A due hour goes first, and needs the same lock.
  goesOn: (batch) => !batch.some(({ progress }) => progress.is_due),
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
