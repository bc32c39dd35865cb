/**
 * Runs a route check: one test for each route of the target. These tests never count towards the quorum, and
 * must not get in the way of those that do.
 */

import { errorMessage } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import { checksRoutes, isService } from '../../common/monitor-types/kinds.ts'
import { isOfKind, type Job } from '../../common/wire/assignment.ts'
import type { RouteCheck } from '../runner/find-routes.ts'
import type { RunningTests } from '../runner/running-tests.ts'
import { routeOrder } from '../runner/test-order.ts'

export type RouteTestsOptions = {
  findRoutes: RouteCheck
  tests: Pick<RunningTests, 'begin' | 'makeRoom'>
  newId: () => string
  isRunning: () => boolean
  /** The limit on concurrent route tests. Any beyond it are reported as not run. */
  routeTestsMax: number
  logger: Pick<Logger, 'info'>
}

/** Skips the route check if the routes cannot be resolved or recorded. The next one is due in an hour. */
export async function testRoutes(
  { findRoutes, tests, newId, isRunning, routeTestsMax, logger }: RouteTestsOptions,
  job: Job,
): Promise<void> {
  const { plan } = job
  if (!checksRoutes(plan.kind)) return
  if (isOfKind(plan, 'smtp') && plan.target.dns_only) return
  // A service's only route may still have several addresses or certificates.
  const routesMin = isService(plan.kind) ? 1 : 2
  try {
    for (const { route, refusal } of await findRoutes(plan.target, routesMin)) {
      if (!isRunning()) return
      const order = routeOrder(newId(), job, route)
      const isFull = refusal === undefined && !tests.makeRoom(order, routeTestsMax)
      const full = isFull ? `This probe is already running ${routeTestsMax} per-MX checks.` : undefined
      const reason = refusal ?? full
      tests.begin(order, { refusal: reason === undefined ? undefined : { reason } })
    }
  } catch (error) {
    logger.info({ monitor: plan.monitor_id }, `per-MX checks skipped: ${errorMessage(error)}`)
  }
}
