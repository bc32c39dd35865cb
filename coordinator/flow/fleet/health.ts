/** Stores what a probe reports about itself, and what follows from that. */

import { isDeepStrictEqual } from 'node:util'
import type { Health } from '../../../common/wire/results.ts'
import { findImpairments } from '../../core/fleet/find-impairments.ts'
import { pastAfter, settle } from '../../core/fleet/impairments.ts'
import { announce } from '../../store/db/announce.ts'
import type { Sql, SqlPool } from '../../store/db/connection.ts'
import { readConditions, saveImpairments } from '../../store/fleet/impairments.ts'
import { saveHealth } from '../../store/fleet/probe-link.ts'
import { reassignMonitorsOf } from '../../store/fleet/probes.ts'

/**
 * If the probe's abilities have changed, its monitors are reassigned. Other monitors that lack a location are
 * left to the periodic review.
 */
export async function takeHealth(sql: Sql, probeId: string, health: Health): Promise<void> {
  if (await saveHealth(sql, probeId, health)) await reconsider(sql, probeId)
}

export async function reviewImpairments(pool: SqlPool): Promise<void> {
  const fleet = await readConditions(pool)
  const found = findImpairments(fleet)
  for (const { id, seen, impairments, past, now_ms } of fleet) {
    const next = settle(found.get(id) ?? [], seen, now_ms)
    if (isDeepStrictEqual(next, { seen, impairments })) continue
    await pool.begin(async (sql) => {
      // The probe's row last, because heartbeats wait for its lock.
      if (!isDeepStrictEqual(next.impairments, impairments)) await reconsider(sql, id)
      await saveImpairments(sql, id, {
        ...next,
        past: pastAfter({ impairments, seen, past }, next.impairments, now_ms),
      })
    })
  }
}

export async function reconsider(sql: Sql, probeId: string): Promise<void> {
  await reassignMonitorsOf(sql, probeId)
  await announce(sql, 'assign')
  await announce(sql, 'live', { kind: 'probe', customer_id: null, id: probeId })
}
