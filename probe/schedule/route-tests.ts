/**
 * Carries out a survey: one test for each route of the target. They never vote, and must not get in the way
 * of tests that do.
 */
import { errorMessage } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import { isOfKind, type Job } from '../../common/wire/assignment.ts'
import type { RouteCheck } from '../runner/find-routes.ts'
import type { RunningTests } from '../runner/running-tests.ts'
import { routeOrder } from '../runner/test-order.ts'

export type RouteTestsOptions = {
  survey: RouteCheck
  trips: Pick<RunningTests, 'begin' | 'makeRoom'>
  newId: () => string
  isRunning: () => boolean
  /** The most that may be under way at once. Any beyond that are reported as not run. */
  routeTestsMax: number
  logger: Pick<Logger, 'info'>
}

/** If the routes cannot be looked up or written down, there is no survey: the next one is due in an hour. */
export async function testRoutes(
  { survey, trips, newId, isRunning, routeTestsMax, logger }: RouteTestsOptions,
  job: Job,
): Promise<void> {
  const { plan } = job
  if (!isOfKind(plan, 'roundtrip')) return
  try {
    for (const { route, refusal } of await survey(plan.target)) {
      if (!isRunning()) return
      const order = routeOrder(newId(), { ...job, plan }, route)
      const isFull = refusal === undefined && !trips.makeRoom(order, routeTestsMax)
      const full = isFull ? `This probe is already running ${routeTestsMax} per-MX checks.` : undefined
      trips.begin(order, { refusal: refusal ?? full })
    }
  } catch (error) {
    logger.info({ monitor: plan.monitor_id }, `per-MX checks skipped: ${errorMessage(error)}`)
  }
}
