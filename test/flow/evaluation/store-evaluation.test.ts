/** Claiming a monitor for evaluation, and saving the result. */

import { expect, test } from 'vitest'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import {
  lockMonitor,
  readMonitors,
  saveEvaluations,
} from '../../../coordinator/store/evaluation/evaluation.ts'
import { claimMonitors, monitorsToEvaluate } from '../../../coordinator/store/evaluation/evaluation-queue.ts'
import { saveHeartbeat } from '../../../coordinator/store/fleet/probe-link.ts'
import { readNextDue } from '../../../coordinator/store/queues/due-rows.ts'
import { loadEvidenceOf } from '../../support/evaluation/load-evidence.ts'
import { alive, other, storedMonitor } from '../../support/samples/stored-monitor.ts'
import { newId } from '../../support/samples/watched-monitor.ts'

const stage = storedMonitor()
const { open, customerId, holding } = stage

const claimDueMonitor = async (sql: Sql) =>
  (await readMonitors(sql, await claimMonitors(sql, [stage.key])))[0] ?? null

const mark = async () => {
  await stage.sql`update monitor_states set judge_at = now() where monitor_id = ${stage.monitor.id}`
}

test('a marked monitor is claimed once, and a concurrent worker finds nothing due', async () => {
  expect(await claimDueMonitor(stage.sql)).toBeNull()
  await mark()
  const first = await holding((sql) => claimDueMonitor(sql))
  expect(first.value).toMatchObject({
    ...stage.key,
    incident_id: null,
    name: 'Mail of Example',
  })
  expect(await claimDueMonitor(stage.sql)).toBeNull()
  await first.end()
  expect(await claimDueMonitor(stage.sql)).not.toBeNull()
})

test('a monitor that is marked during its evaluation is evaluated again', async () => {
  await mark()
  const evaluating = await holding(async (sql) => {
    const monitor = await claimDueMonitor(sql)
    if (monitor === null) throw new Error('not due')
    const saved = { incidentId: null, quiet: true, awaitingSelfCheck: [], evaluateAtMs: null }
    await saveEvaluations(sql, [{ monitor, state: monitor.state, ...saved }])
  })
  const marking = mark()
  await evaluating.end()
  await marking
  expect(await claimDueMonitor(stage.sql)).not.toBeNull()
})

test('the saved state and due time are read back', async () => {
  await mark()
  const incidentId = await open()
  const probeId = newId()
  const dueMs = (await stage.nowMs()) + 90_000
  await stage.sql.begin(async (sql) => {
    const monitor = await claimDueMonitor(sql)
    if (monitor === null) throw new Error('not due')
    const state = { ...monitor.state, decision: 'down' as const, reason: 'quorum_fails' as const }
    await saveEvaluations(sql, [
      { monitor, state, incidentId, quiet: false, awaitingSelfCheck: [probeId], evaluateAtMs: dueMs },
    ])
  })
  expect(await stage.monitor.state()).toMatchObject({
    quiet: false,
    awaiting_proof: [probeId],
    judge_at: dueMs,
  })
  expect((await readNextDue(stage.sql, monitorsToEvaluate))?.due_ms).toBe(dueMs)
  expect(await claimDueMonitor(stage.sql)).toBeNull()
  await stage.passTime(90)
  expect(await claimDueMonitor(stage.sql)).toMatchObject({
    incident_id: incidentId,
    state: { decision: 'down' },
  })
})

test('the observation period begins at the earliest start among live coordinators', async () => {
  const since = () =>
    stage.sql.begin(async (sql) => {
      const monitor = await lockMonitor(sql, customerId(), stage.key.monitor_id)
      if (monitor === null) throw new Error('no monitor')
      return (await stage.nowMs()) - (await loadEvidenceOf(sql, monitor)).observing_since_ms
    })
  /** Allows for the database clock advancing between statements on a busy machine. */
  const expectSince = async (seconds: number) => {
    const ms = await since()
    expect(ms).toBeGreaterThanOrEqual(seconds * 1000 - 10)
    expect(ms).toBeLessThan((seconds + 4) * 1000)
  }
  await expectSince(0)
  await saveHeartbeat(stage.sql, alive)
  await stage.passTime(8)
  await saveHeartbeat(stage.sql, alive)
  await saveHeartbeat(stage.sql, other)
  await expectSince(8)
  await stage.passTime(9)
  await saveHeartbeat(stage.sql, other)
  await expectSince(17)
  await stage.passTime(9)
  await expectSince(18)
  await stage.passTime(2)
  await saveHeartbeat(stage.sql, alive)
  await expectSince(0)
})
