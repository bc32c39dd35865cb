/**
 * Counts what each probe has tested, apart from ingest and from requests.
 *
 *   results ─► an hour of all probes (probe_hours) ─► a probe's day and monitors (probe_figures) ─► API
 */
import { secondMs } from '../../../common/durations.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { recountAfterMs, testFiguresOf } from '../../core/fleet/probe-tests.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { findFailingMonitors } from '../../store/fleet/failing-monitors.ts'
import {
  countMonitorsByProbe,
  hasRecentFigures,
  lockCounting,
  saveFigures,
} from '../../store/fleet/probe-figures.ts'
import {
  addHours,
  countHour,
  findHourToCount,
  listHours,
  type ProbeHour,
  saveHour,
} from '../../store/fleet/probe-hours.ts'
import type { DatabaseContext } from '../context.ts'

/** After an upgrade, the whole day is due. A run begins no further hour once it has taken this long. */
const runMsMax = secondMs

export async function countProbeTests(context: Pick<DatabaseContext, 'database' | 'runtime'>): Promise<void> {
  const { database, runtime } = context
  const alone = <T>(work: (sql: Sql, runtime: Runtime) => Promise<T>) =>
    database.system.begin(async (sql) => (await lockCounting(sql)) && (await work(sql, runtime)))
  await addHours(database.system)
  const endMs = runtime.monotonicMs() + runMsMax
  while (await alone(countNextHour)) {
    if (runtime.monotonicMs() > endMs) break
  }
  await alone(renewFigures)
}

/** Returns whether one was due. */
async function countNextHour(sql: Sql, runtime: Runtime): Promise<boolean> {
  const hourStartMs = await findHourToCount(sql)
  if (hourStartMs === undefined) return false
  const beganMs = runtime.monotonicMs()
  const counts = await countHour(sql, hourStartMs)
  await saveHour(sql, hourStartMs, counts, recountAfterMs(runtime.monotonicMs() - beganMs))
  return true
}

async function renewFigures(sql: Sql, runtime: Runtime): Promise<void> {
  if (await hasRecentFigures(sql)) return
  const beganMs = runtime.monotonicMs()
  const [probes, hours, nowMs] = await Promise.all([
    countMonitorsByProbe(sql),
    listHours(sql),
    databaseNowMs(sql),
  ])
  const failing = await findFailingMonitors(sql, nowMs)
  const figures = probes.map((probe) => ({
    ...probe,
    ...dayOf(probe.probe_id, hours),
    failing_monitor_ids: failing.get(probe.probe_id) ?? [],
  }))
  await saveFigures(sql, figures, recountAfterMs(runtime.monotonicMs() - beganMs))
}

function dayOf(probeId: string, hours: readonly ProbeHour[]) {
  const figuresIn = (some: readonly ProbeHour[]) =>
    testFiguresOf(some.flatMap(({ counts }) => counts[probeId] ?? []))
  return {
    last_day: { ...figuresIn(hours), complete: hours.every(({ is_counted }) => is_counted) },
    hours: hours.map((hour) => ({ start_ms: hour.start_ms, ...figuresIn([hour]) })),
  }
}
