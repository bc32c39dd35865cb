/** Requests each monitor's hourly route check, as a job for one location (core/monitors/route-checks.ts). */
import { jobStartMsMax } from '../../../common/limits.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { nextRouteCheckMs, planRouteCheck } from '../../core/monitors/route-checks.ts'
import { announceAll } from '../../store/db/announce.ts'
import { insertJobs } from '../../store/evaluation/evaluation.ts'
import {
  claimDueRouteChecks,
  type DueRouteCheck,
  routeChecksAtOnce,
  routeChecksToOrder,
  setNextRouteChecks,
} from '../../store/monitors/route-checks.ts'
import type { Transaction } from '../context.ts'
import type { Queue } from '../queues/queue.ts'

export const routeCheckQueue = (): Queue<DueRouteCheck> => ({
  rows: routeChecksToOrder,
  title: 'Route check',
  claim: claimDueRouteChecks,
  keyOf: ({ monitor_id }) => monitor_id,
  handle: orderRouteChecks,
  goesOn: (batch) => batch.length === routeChecksAtOnce,
})

async function orderRouteChecks(
  { sql, runtime, logger }: Transaction,
  due: readonly DueRouteCheck[],
): Promise<void> {
  const planned = due.map((routeCheck) => {
    const { customer_id, monitor_id, now_ms } = routeCheck
    const { probe_id, reason } = planRouteCheck(routeCheck, now_ms)
    logger.debug({ monitor: monitor_id, probe: probe_id, reason }, 'per-MX checks')
    return { customer_id, monitor_id, probe_id, next_ms: nextRouteCheckMs(monitor_id, now_ms) }
  })
  const jobs = planned.flatMap(({ probe_id, ...routeCheck }) =>
    probe_id === null ? [] : { ...routeCheck, probe_id, id: uuidv7(runtime) },
  )
  await setNextRouteChecks(sql, planned)
  await insertJobs(sql, jobs, 'routes', jobStartMsMax)
  await announceAll(
    sql,
    'probe',
    jobs.map(({ probe_id }) => ({ probe_id })),
  )
}
