/** The modules that have a heavy route. The coordinator and its worker processes both register these. */

import { features } from '../features/list.ts'
import { registerAuditLog } from './access/audit-log.ts'
import { registerRemoval } from './access/removal.ts'
import { registerEscalationPolicies } from './alerting/escalation-policies.ts'
import { registerScheduleFeeds } from './alerting/schedule-feed.ts'
import { registerSchedules } from './alerting/schedules.ts'
import type { ApiServer, RouteContext } from './context.ts'
import { registerDrains } from './fleet/drains.ts'
import { registerMailSystems } from './monitors/mail-systems.ts'
import { registerServerWindows } from './monitors/server-windows.ts'
import { registerDeletionPreviews } from './operations/deletion-previews.ts'
import { registerReadiness } from './operations/readiness.ts'

/** Under /v1. */
export function registerHeavyResources(app: ApiServer, context: RouteContext): void {
  registerSchedules(app, context)
  registerEscalationPolicies(app, context)
  registerMailSystems(app, context)
  registerServerWindows(app, context)
  registerDrains(app, context)
  registerReadiness(app, context)
  registerAuditLog(app, context)
  registerRemoval(app, context)
  registerDeletionPreviews(app, context)
  for (const register of features.flatMap(({ heavyRoutes = [] }) => heavyRoutes)) register(app, context)
}

/** These take no API key. */
export function registerHeavyPublicRoutes(app: ApiServer, context: RouteContext): void {
  registerScheduleFeeds(app, context)
}
