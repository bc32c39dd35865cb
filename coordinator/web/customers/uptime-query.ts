import { filterIdsMax } from '../../core/monitors/search-words.ts'
import { dateAt } from '../../core/time/days.ts'
import { addDays } from '../../features/aggregate-reports/core/report.ts'

export const uptimeDays = 30

/** Asks for the last days up to today, and so only for those who have the same date as the first customer. */
export function uptimeQuery(customers: readonly { id: string; time_zone: string }[], nowMs: number) {
  const last_day = dateAt(customers[0]?.time_zone ?? 'UTC', nowMs)
  const alike = customers.filter(({ time_zone }) => dateAt(time_zone, nowMs) === last_day)
  const ids = alike.slice(0, filterIdsMax).map(({ id }) => id)
  return { ids: ids.join(), first_day: addDays(last_day, 1 - uptimeDays), last_day }
}
