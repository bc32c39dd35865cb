/** Health reports and tests of probes, and the count of those tests. */
import { minuteMs } from '../../../common/durations.ts'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import type { Health, Outcome } from '../../../common/wire/results.ts'
import { oldestVersion } from '../../../common/wire/versions.ts'
import { countProbeTests } from '../../../coordinator/flow/fleet/probe-figures.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import type { Database } from '../../../coordinator/store/db/database.ts'
import { recordFailures } from '../../../coordinator/store/fleet/probe-failures.ts'
import { insertResults } from '../../../coordinator/store/history/insert-results.ts'
import { failedTest, passedTest } from '../../tools/bench/passed-test.ts'
import type { RecordedMonitor } from './records.ts'

/** The report of a 0.1 probe, which later ones add to. */
export const healthOf = (more: Partial<Health> = {}): Health => ({
  version: oldestVersion,
  inbox_ok: true,
  inbox_detail: '',
  spool_depth: 0,
  tests_running: 0,
  clock_offset_ms: null,
  clock_error_ms: null,
  ...more,
})

export const throughRelay = (relay: string, relay_problem: string | null = null): Health =>
  healthOf({ abilities: { return_mail: true, relay, relay_problem, port_25: 'blocked' } })

/** Stores a test of each monitor for each of `minutesAgo`, as ingest would. */
export async function addTests(
  sql: Sql,
  probe: { id: string; region: string },
  monitors: readonly RecordedMonitor[],
  outcome: Outcome,
  minutesAgo: readonly number[],
): Promise<void> {
  const nowMs = systemRuntime.wallMs()
  const results = monitors.flatMap(({ id, customer_id }) =>
    minutesAgo.map((minutes) => {
      const startedMs = Math.round(nowMs - minutes * minuteMs)
      const passed = passedTest(id, 0, startedMs)
      const test = outcome === 'ok' ? passed : failedTest(passed, '192.0.2.1')
      return { ...test, id: uuidv7({ ...systemRuntime, wallMs: () => startedMs }), customer_id, outcome }
    }),
  )
  await insertResults(sql, probe, results)
  if (outcome === 'ok' || outcome === 'not_run') return
  const failures = results.map((result) => ({ ...result, mail_system: 'mail.example', port: null }))
  await recordFailures(sql, probe.id, failures)
}

/** Runs the job as if its waits had ended, until it has seen every hour that is due. */
export async function countTests(database: Database): Promise<void> {
  await database.system`update probe_hours set recount_at = null`
  await database.system`delete from probe_figures`
  // A clock that stands still lets one run count the whole day.
  await countProbeTests({
    database,
    logger: silentLogger,
    runtime: { ...systemRuntime, monotonicMs: () => 0 },
  })
}
