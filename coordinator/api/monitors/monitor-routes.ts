/** The routes to a monitor's target, and notices of what nobody is paged for. */

import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import type { Notice, Route } from '../../contract/monitor-warnings.ts'
import { blockedNotice } from '../../core/judgement/blocked.ts'
import { junkNotice } from '../../core/junk-returns.ts'
import { routeNotice, standingOf } from '../../core/mail-routes.ts'
import type { BlockRow } from '../../store/monitors/blocks.ts'
import type { JunkRow } from '../../store/monitors/junk-returns.ts'
import type { RouteRow } from '../../store/monitors/mail-routes.ts'
import { isoOrNull } from '../views.ts'

export const blockNotice = (block: BlockRow): Static<typeof Notice> => ({
  kind: 'sender_blocked',
  urgency: 'normal',
  probe_id: block.probe_id,
  region: block.region,
  since: isoTime(block.since_ms),
  text: blockedNotice(block),
})

export const filedAsJunk = ({
  probe_id,
  region,
  return_address,
  since_ms,
}: JunkRow): Static<typeof Notice> => ({
  kind: 'filed_as_junk',
  urgency: 'normal',
  probe_id,
  region,
  since: isoTime(since_ms),
  text: junkNotice(return_address),
})

/** `arrives`: mail still gets there by other routes. */
export function failingRoutes(
  routes: readonly RouteRow[],
  nowMs: number,
  arrives: boolean,
): Static<typeof Notice>[] {
  return routes.flatMap((route) => {
    const { failing_since_ms: since_ms, probe_id, region, outcome } = route
    if (standingOf(route, nowMs) !== 'failing' || since_ms === null) return []
    if (probe_id === null || region === null || outcome === null) return []
    const text = routeNotice({ ...route, since_ms, region, outcome }, arrives)
    const what = { kind: 'route_failing', urgency: 'normal' } as const
    return [{ ...what, probe_id, region, since: isoTime(since_ms), text }]
  })
}

export function showRoute(route: RouteRow, nowMs: number): Static<typeof Route> {
  const { mx, family, tested_ms, passed_ms, failing_since_ms, outcome, words } = route
  const standing = standingOf(route, nowMs)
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
