/** The database refuses what a step after ingest writes for one monitor. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { entriesMax } from '../../../coordinator/core/ingest/step-retries.ts'
import { restMs, StepLimits, stepMsMax, timeoutsMax } from '../../../coordinator/flow/ingest/step-limits.ts'
import { type StepAfterIngest, stepsAfterIngest } from '../../../coordinator/flow/ingest/steps.ts'
import {
  claimStepRetries,
  finishStepRetry,
  stepsToRetry,
} from '../../../coordinator/store/ingest/step-retries.ts'
import { leaveTarget } from '../../../coordinator/store/monitors/targets.ts'
import { selectionOf } from '../../../coordinator/store/queues/due-rows.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import type { ResultSpec } from '../../support/samples/watched-monitor.ts'
import { startScene } from '../queues/scene.ts'

const asJunk: ResultSpec = {
  outcome: 'ok',
  agoS: 60,
  cause: 'open',
  detail: { via: 'imap', filed_as_junk: true },
}

async function begin() {
  const scene = await startScene()
  const broken = await scene.addMonitor('Broken', { regions: ['eu'] })
  const other = await scene.addMonitor('Other', { regions: ['eu'], probes: [broken.probe('eu')] })
  await scene.admin.unsafe(`
    create function refuse() returns trigger language plpgsql as $$ begin raise 'planted'; end $$;
    create trigger planted before insert on junk_returns
      for each row when (new.monitor_id = '${broken.id}') execute function refuse()`)
  return { ...scene, broken, other }
}

test('a step that throws for one monitor holds up no results, is a fault, and is done later', async () => {
  const { admin, broken, other, ...scene } = await begin()
  const warned = async () =>
    (await admin`select monitor_id from findings where kind = 'filed_as_junk' order by 1`).map(
      ({ monitor_id }) => monitor_id,
    )
  // A probe sends its next batch only once this one is acknowledged.
  await expect(broken.report('eu', [asJunk, other.result(asJunk)])).resolves.toEqual([])
  // Nothing has run so far, as if the coordinator had been restarted.
  await scene.run({ runtime: systemRuntime })
  await expect.poll(warned).toEqual([other.id])
  await expect.poll(scene.failures).toHaveLength(1)
  await admin`update step_retries set due_at = now()`
  await scene.failTwice()
  const name = 'Processing results for Broken (Broken), spam folder'
  await scene.expectFaults('fault', [name])

  await admin`drop trigger planted on junk_returns`
  await admin`update step_retries set due_at = now()`
  await scene.retryNow()
  await expect.poll(warned).toEqual([broken.id, other.id])
  await expect.poll(scene.failures).toEqual([])
  expect(await admin`select from step_retries`).toHaveLength(0)
  await scene.expectFaults('fault_over', [name])
})

test('what waits is limited, outlasts a retry that has not seen it, and ends with its target', async () => {
  const { admin, broken } = await begin()
  const waiting = () => admin`
    select entry->'record'->>'outcome' as outcome, count(*)::int
    from step_retries, jsonb_array_elements(entries) entry group by 1 order by 1`
  const lost: ResultSpec = { outcome: 'timeout', agoS: 900, cause: 'open' }
  await broken.report('eu', [...Array(entriesMax.other + 1).fill(lost), asJunk])
  const claimed = await claimStepRetries(admin, selectionOf(admin, stepsToRetry), 10, 0)
  expect(claimed).toHaveLength(1)
  await broken.report('eu', Array(5).fill(asJunk))
  for (const stepRetry of claimed) await finishStepRetry(admin, stepRetry)
  expect(await waiting()).toEqual([
    { outcome: 'ok', count: entriesMax.routine },
    { outcome: 'timeout', count: entriesMax.other },
  ])
  await leaveTarget(admin, { customer_id: broken.customerId, monitor_id: broken.id })
  expect(await waiting()).toEqual([])
})

test('results go on even if the work cannot be kept, and that is noted', async () => {
  const { admin, broken, failures } = await begin()
  await admin`create trigger planted before insert on step_retries execute function refuse()`
  for (const _ of ['first', 'again']) expect(await broken.report('eu', [asJunk])).toEqual([])
  expect(await failures()).toMatchObject([{ queue: 'after ingest', attempts: 2 }])
})

test('a step that hangs delays only the first batches, and is tried again after a rest', async () => {
  const { admin, other } = await begin()
  const runtime = new FakeRuntime()
  other.context.stepLimits = new StepLimits(runtime)
  const step = stepsAfterIngest.find(({ takes }) => takes.includes('results')) as StepAfterIngest
  const hanging = vi.spyOn(step, 'run').mockImplementation(() => {
    queueMicrotask(() => runtime.advance(stepMsMax))
    return new Promise<void>(() => {})
  })
  onTestFinished(() => hanging.mockRestore())
  for (let batch = 0; batch <= timeoutsMax; batch++) expect(await other.report('eu', [asJunk])).toEqual([])
  expect(hanging).toHaveBeenCalledTimes(timeoutsMax)
  expect(await admin`select step from step_retries`).toEqual([{ step: step.name }])
  runtime.advance(restMs)
  await other.report('eu', [asJunk])
  expect(hanging).toHaveBeenCalledTimes(timeoutsMax + 1)
})
