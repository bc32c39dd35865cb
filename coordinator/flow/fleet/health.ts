/** Stores what a probe reports about itself. */
import type { Health } from '../../../common/wire/results.ts'
import { announce } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import { saveHealth } from '../../store/fleet/probe-link.ts'
import { reassignMonitorsOf } from '../../store/fleet/probes.ts'

/**
 * If the probe's abilities have changed, its monitors are reassigned. Other monitors that lack a location are
 * left to the periodic review.
 */
export async function takeHealth(sql: Sql, probeId: string, health: Health): Promise<void> {
  if (!(await saveHealth(sql, probeId, health))) return
  await reassignMonitorsOf(sql, probeId)
  await announce(sql, 'assign')
  await announce(sql, 'live', { kind: 'probe', customer_id: null, id: probeId })
}
