/** Repeats trials at once, for somebody who has just removed their cause. */
import { jobStartMsMax } from '../../../common/limits.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { announceAll } from '../../store/db/announce.ts'
import { insertJobs } from '../../store/evaluation/evaluation.ts'
import type { RolloutRow } from '../../store/fleet/rollout.ts'
import { type Actor, audit, type Tx } from '../actor.ts'

/** A test from a probe that is not assigned to the monitor has no vote. Returns the monitors' ids. */
export async function testFromNewLocations(
  tx: Tx,
  actor: Actor,
  monitors: readonly RolloutRow[],
): Promise<string[]> {
  const tested: string[] = []
  const probeIds = new Set<string>()
  for (const monitor of monitors) {
    const { id: monitor_id, customer_id } = monitor
    const wanted = monitor.trials
      .filter(({ state }) => state !== 'no_room')
      .map(({ probe_id }) => ({
        id: uuidv7(tx.runtime),
        probe_id,
        customer_id,
        monitor_id,
      }))
    const requested = await insertJobs(tx.sql, wanted, 'test_now', jobStartMsMax)
    const jobs = requested.map(({ id, probe_id }) => ({ id, probe_id }))
    if (jobs.length === 0) continue
    await audit(tx, actor, 'monitor.test', monitor, { jobs })
    for (const { probe_id } of jobs) probeIds.add(probe_id)
    tested.push(monitor_id)
  }
  await announceAll(
    tx.sql,
    'probe',
    [...probeIds].map((probe_id) => ({ probe_id })),
  )
  return tested
}
