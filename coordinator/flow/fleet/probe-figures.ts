/**
 * Counts what each probe has tested, apart from ingest and from requests.
 *
 *   results ─► an hour of all probes (probe_hours) ─► a probe's day and monitors (probe_figures) ─► API
 */
import { isoTime, secondMs } from '../../../common/durations.ts'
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
  postponeHour,
  saveHour,
} from '../../store/fleet/probe-hours.ts'
import type { DatabaseContext } from '../context.ts'

/** After an upgrade, the whole day is due. A run begins no further hour once it has taken this long. */
const runMsMax = secondMs

type Context = Pick<DatabaseContext, 'database' | 'runtime' | 'logger'>

export async function countProbeTests(context: Context): Promise<void> {
  const { database, runtime } = context
  await addHours(database.system)
  const endMs = runtime.monotonicMs() + runMsMax
  while (await countNextHour(context)) {
    if (runtime.monotonicMs() > endMs) break
  }
  await database.system.begin(async (sql) => {
    if (await lockCounting(sql)) await renewFigures(sql, runtime)
  })
}

/** Returns whether one was due. An hour that fails waits like one that was counted, so others get a turn. */
async function countNextHour({ database, runtime, logger }: Context): Promise<boolean> {
  const startMs = await findHourToCount(database.system)
  if (startMs === undefined) return false
  const beganMs = runtime.monotonicMs()
  const waitMs = () => recountAfterMs(runtime.monotonicMs() - beganMs)
  try {
    return await database.system.begin(async (sql) => {
      if (!(await lockCounting(sql))) return false
      const counts = await countHour(sql, startMs)
      await saveHour(sql, startMs, counts, waitMs())
      return true
    })
  } catch (err) {
    logger.error({ err, hour: isoTime(startMs) }, "an hour of the probes' tests could not be counted")
    await postponeHour(database.system, startMs, waitMs())
    return true
  }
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
