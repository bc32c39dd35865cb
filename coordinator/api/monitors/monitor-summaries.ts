/** The uptime and recent tests of a page of monitors, in a fixed number of statements. */

import { setImmediate } from 'node:timers/promises'
import type { Summary } from '../../contract/monitors/summary.ts'
import { uptimeIn } from '../../core/history/gaps.ts'
import type { Whose } from '../../store/db/listing.ts'
import { readByKeyAs } from '../../store/db/read-as.ts'
import { isCutOff, readPasts } from '../../store/history/past.ts'
import { readRecentTests } from '../../store/history/recent-tests.ts'
import { readLossRates } from '../../store/loss/rates.ts'
import type { BareMonitor } from '../../store/monitors/monitor-rows.ts'
import type { ApiContext } from '../context.ts'
import { showAvailability } from '../history/availability.ts'
import { periodOf } from '../history/past.ts'

export const summariesMax = 50

/** By monitor id. */
export async function loadSummaries(
  context: ApiContext,
  whose: Whose,
  monitors: readonly BareMonitor[],
): Promise<Map<string, Summary>> {
  const summaries = new Map<string, Summary>()
  const [first] = monitors
  if (first === undefined) return summaries
  const period = periodOf({}, first.now_ms)
  const [pasts, [tests, lossOf]] = await Promise.all([
    readByKeyAs(context.database, whose, (sql) => readPasts(sql, monitors, period)),
    readByKeyAs(context.database, whose, (sql) =>
      Promise.all([readRecentTests(sql, monitors), readLossRates(sql, monitors, period)]),
    ),
  ])
  for (const monitor of monitors) {
    const past = pasts.get(monitor.id)
    if (past === undefined) continue
    const uptime = isCutOff(past) ? null : uptimeIn(period, past)
    summaries.set(monitor.id, {
      uptime: uptime && showAvailability(period, uptime, lossOf(monitor, uptime)),
      recent_tests: tests.get(monitor.id) ?? [],
    })
    // Each monitor may have thousands of incidents and maintenance periods.
    await setImmediate()
  }
  return summaries
}
