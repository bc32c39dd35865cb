/** The API format of a route check (the per-MX check of a monitor's target). */

import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import type { Route } from '../../contract/monitors/monitor-warnings.ts'
import type { CheckedRoute } from '../../core/monitors/mail-routes.ts'
import { statusOf } from '../../core/monitors/mail-routes.ts'
import { isoOrNull } from '../views.ts'

export function showRoute(route: CheckedRoute, nowMs: number): Static<typeof Route> {
  const { mx, family, tested_ms, passed_ms, failing_since_ms, outcome, words } = route
  const standing = statusOf(route, nowMs)
  return {
    mx,
    family,
    standing,
    failing_since: standing === 'failing' ? isoOrNull(failing_since_ms) : null,
    tested_at: isoTime(tested_ms),
    passed_at: isoOrNull(passed_ms),
    outcome,
    words,
  }
}
