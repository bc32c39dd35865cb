/**
 * Ingests the route tests that a probe reports. They have their own tables and transaction, because they
 * never count as votes, health evidence or delivery times, and trigger no evaluation.
 *
 *   admit ─► insert (each once) ─► route status from all its tests ─► commit ─► log, dashboards
 */

import type { Logger } from '../../../common/log.ts'
import type { RouteTest } from '../../../common/wire/results.ts'
import { isPass } from '../../core/evaluation/verdict.ts'
import type { BatchSender, Rejection } from '../../core/ingest/admission.ts'
import { admitRouteTest } from '../../core/ingest/admission.ts'
import { type RouteFact, type RouteStatus, recordOf, statusOf } from '../../core/monitors/mail-routes.ts'
import { suggestsWarning } from '../../core/warnings/kinds.ts'
import { announce } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Database } from '../../store/db/database.ts'
import { findGivenJobs } from '../../store/ingest/ingest.ts'
import {
  deleteTestsBefore,
  insertRouteTests,
  type RouteKey,
  type RouteTestRow,
  readRoute,
  readRouteFacts,
  readRoutePasses,
  saveRoute,
} from '../../store/monitors/mail-routes.ts'
import { requestReviews } from '../../store/warnings/reviews.ts'

type Change = { test: RouteTestRow; before: RouteStatus; after: RouteStatus }

/** Commits the tests, and returns those that were rejected. */
export async function ingestRouteTests(
  { database, logger }: { database: Database; logger: Logger },
  probe: BatchSender,
  reported: readonly RouteTest[],
): Promise<Rejection[]> {
  if (reported.length === 0) return []
  const refused: Rejection[] = []
  const changes = await database.system.begin(async (sql) => {
    const tests = await admitTests(sql, probe, reported, refused)
    const isNew = await insertRouteTests(sql, tests)
    const changed: Change[] = []
    for (const test of oneOfEachRoute(tests.filter(({ id }) => isNew.has(id))))
      changed.push(await review(sql, test))
    const suspected = [
      ...changed.filter(({ after }) => after === 'failing').map(({ test }) => test),
      ...tests.filter((test) => suggestsWarning(test, test.started_at)),
    ]
    await requestReviews(sql, { ifOpen: tests.map(({ monitor_id }) => monitor_id), suspected })
    return changed
  })
  for (const change of changes) logChange(logger, change)
  const monitors = new Map(changes.map(({ test }) => [test.monitor_id, test.customer_id]))
  for (const [id, customer_id] of monitors)
    await announce(database.system, 'live', { kind: 'monitor', customer_id, id })
  return refused
}

async function admitTests(
  sql: Sql,
  probe: BatchSender,
  tests: readonly RouteTest[],
  refused: Rejection[],
): Promise<RouteTestRow[]> {
  const jobs = await findGivenJobs(sql, probe.id, [...new Set(tests.map(({ job_id }) => job_id))])
  const nowMs = await databaseNowMs(sql)
  return tests.flatMap((test): RouteTestRow[] => {
    const admission = admitRouteTest(test, jobs, nowMs)
    if ('code' in admission) {
      refused.push({ id: test.id, ...admission })
      return []
    }
    // The monitor's target has changed since the test.
    if (admission.target_domain === null) return []
    const { id, monitor_id, job_id, route, outcome, rtt_ms, detail } = test
    const tookMs = test.finished_at - test.started_at
    const started_at = Math.min(test.started_at + (test.clock_offset_ms ?? 0), nowMs - tookMs)
    const { customer_id } = admission
    const mx = route.mx.toLowerCase()
    return [
      {
        customer_id,
        id,
        monitor_id,
        probe_id: probe.id,
        region: probe.region,
        job_id,
        mx,
        family: route.family,
        started_at,
        outcome,
        rtt_ms,
        detail,
      },
    ]
  })
}

const nameOf = ({ monitor_id, mx, family }: RouteKey): string => `${monitor_id} ${mx} ${family}`

/** The last test of each route. All batches lock in the same order, so that they cannot deadlock. */
function oneOfEachRoute(tests: readonly RouteTestRow[]): RouteTestRow[] {
  const byName = new Map(tests.map((test) => [nameOf(test), test]))
  return [...byName].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, test]) => test)
}

/** Recomputes the route's status after a new test. */
async function review(sql: Sql, test: RouteTestRow): Promise<Change> {
  const nowMs = await databaseNowMs(sql)
  const before = await readRoute(sql, test)
  const [newest, ...older] = await readRouteFacts(sql, test)
  const status = { test, before: before === null ? 'unknown' : statusOf(before, nowMs) } as const
  // The test is older than the retained history.
  if (newest === undefined) return { ...status, after: status.before }
  const facts: [RouteFact, ...RouteFact[]] = [newest, ...older]
  const deferred = facts.some(({ outcome }) => outcome === 'deferred')
  const passes = deferred ? await readRoutePasses(sql, test) : new Map<string, number>()
  const record = recordOf(facts, (probeId) => passes.get(probeId) ?? null)
  await saveRoute(sql, test, record)
  if (isPass(test.outcome)) await deleteTestsBefore(sql, test)
  return { ...status, after: statusOf(record, nowMs) }
}

function logChange(logger: Logger, { test, before, after }: Change): void {
  if (before === after) return
  const { monitor_id, probe_id, mx, family, outcome, detail } = test
  const what = { monitor: monitor_id, probe: probe_id, mx, family, outcome }
  const text = detail.dsn_words ?? detail.server_words ?? detail.reason
  if (after === 'failing') logger.warn({ ...what, words: text }, 'a per-MX check is failing')
  else if (before === 'failing' && after === 'ok') logger.info(what, 'a per-MX check is passing again')
}
