/** What follows when background work throws, beyond what every-queue.slow.test.ts shows for all. */
import { expect, onTestFinished, test } from 'vitest'
import type { HeavyWork } from '../../../coordinator/flow/heavy-work.ts'
import { readOwnReadiness } from '../../../coordinator/flow/operations/readiness.ts'
import { SupervisedJob } from '../../../coordinator/flow/queues/jobs.ts'
import { createMetrics } from '../../../coordinator/process/metrics.ts'
import { declareQueues } from '../../../coordinator/process/queues.ts'
import { startWorkers } from '../../../coordinator/process/workers.ts'
import { readEvaluationLagS } from '../../../coordinator/store/evaluation/evaluation-queue.ts'
import { saveFailure } from '../../../coordinator/store/queues/failures.ts'
import { copyMonitor } from '../../support/samples/copy-monitor.ts'
import { newId, type WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { addItemTo } from './due-items.ts'
import { operatorPhone, startScene } from './scene.ts'

type Scene = Awaited<ReturnType<typeof startScene>>

const damageState = ({ admin }: Scene, { customerId }: WatchedMonitor) =>
  admin`update monitor_states set state = '{}', judge_at = now() where customer_id = ${customerId}`

const refuseUpdates = ({ admin }: Scene, table: string, when: string) =>
  admin.unsafe(`
    create function refuse() returns trigger language plpgsql as $$ begin raise 'planted'; end $$;
    create trigger planted before update on ${table} for each row when (${when}) execute function refuse()`)

test('a monitor whose evaluation throws does not show as up, until it is evaluated again', async () => {
  const scene = await startScene()
  const { admin, context } = scene
  const monitor = await scene.addMonitor('Acme')
  const { state } = await monitor.state()
  const shown = () => admin`select decision, decision_reason from monitor_states`
  await admin`update monitor_states set state = '{}'`
  await monitor.report('eu', [{ outcome: 'refused', agoS: 1, tookS: 0, cause: 'open' }])
  await scene.run()
  await scene.failTwice()
  await expect.poll(shown).toEqual([{ decision: 'unconfirmed', decision_reason: 'evaluation_fails' }])
  await admin`update failed_items set retry_at = now() + interval '1 hour'`
  expect(await readEvaluationLagS(admin)).toBe(0)
  const readiness = () => readOwnReadiness({ ...context, keys: { rootX: '', rootKid: '' } })
  expect((await readiness()).items.find(({ id }) => id === 'background_work')).toMatchObject({
    status: 'failing',
    finding: expect.stringMatching(/^Evaluation for Acme \(Acme\): It keeps failing: /),
  })
  const dueRows = declareQueues(context).map(({ rows }) => rows)
  const metrics = await createMetrics({ ...context, dueRows }, readiness).registry.metrics()
  expect(metrics).toContain('mailscout_queue_failed_items{queue="judge"} 1')
  expect(metrics).toContain('mailscout_queue_lag_seconds{queue="judge"} 0')

  await admin`update monitor_states set state = ${admin.json(state)}`
  await scene.retryNow()
  await expect.poll(shown).toMatchObject([{ decision: 'suspected' }])
})

test("a malformed maintenance window holds up no other customer's alert", async () => {
  const scene = await startScene()
  const { admin } = scene
  const monitors = [await scene.addMonitor('Broken'), await scene.addMonitor('Healthy')]
  for (const monitor of monitors) await monitor.goDown()
  await admin.unsafe(`
    delete from pages; update escalations set progress = '{}', held = null;
    insert into alert_reviews (customer_id, owner_id, subject_id)
    select customer_id, owner_id, subject_id from escalations`)
  await admin`
    insert into maintenance_windows (customer_id, id, version, name, schedule)
    values (${monitors[0]?.customerId ?? ''}, ${newId()}, 1, 'Odd', '{"kind": "weekly"}')`
  await scene.run()
  await scene.failTwice()
  await expect.poll(() => scene.sent).toMatchObject([{ text: expect.stringContaining('DOWN Healthy') }])
  await scene.expectFaults('fault', ['Alerting for Broken (Broken)'])
})

test('a bug that hits many items names three of them, and counts the rest', async () => {
  const scene = await startScene()
  const monitor = await scene.addMonitor('Acme')
  await copyMonitor(scene.admin, monitor.id, 11)
  await scene.admin`update monitors set name = 'Mail', assign_at = null`
  await damageState(scene, monitor)
  await refuseUpdates(scene, 'monitor_states', 'new.judged_at is distinct from old.judged_at')
  await scene.run()
  await scene.failTwice(12)
  const name = 'Evaluation for Mail (Acme)'
  await scene.expectFaults('fault', [name, name, name, `${name} and 8 others`])
})

test.each([
  ['alerts wait for', true, [1, 2, 4, 8, 16, 30, 30]],
  ['can wait', false, [1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300]],
])('the delay of an item that %s', async (_what, delaysAlerts, delaysS) => {
  const { admin } = await startScene()
  const failure = { queue: 'any', item: 'one', title: 'Work', error: 'odd\0', delaysAlerts, waitMsMax: 0 }
  for (const delayS of delaysS)
    await admin.begin(async (sql) => {
      await saveFailure(sql, failure)
      const [row] = await sql`select date_part('epoch', retry_at - now()) as delay_s from failed_items`
      expect(row?.delay_s).toBe(delayS)
    })
})

test('the fault ends when its item leaves the queue', async () => {
  const scene = await startScene()
  const monitor = await scene.addMonitor('Acme')
  await addItemTo.pauses?.(scene.admin, monitor, 'Acme')
  await refuseUpdates(scene, 'monitors', 'new.pause is null')
  await scene.run()
  await scene.failTwice()
  await scene.expectFaults('fault', ['End of the pause for Acme (Acme)'])
  await scene.admin`update monitors set resume_at = null`
  await scene.admin`update failed_items set expires_at = now()`
  await scene.expectFaults('fault_over', ['End of the pause for Acme (Acme)'])
  expect(await scene.failures()).toEqual([])
})

test('a damaged table stops the shared poll and its own queue, and no other', async () => {
  const scene = await startScene()
  const monitor = await scene.addMonitor('Acme')
  await addItemTo.pauses?.(scene.admin, monitor, 'Acme')
  await scene.admin`alter table server_windows rename review_at to missing`
  await scene.run()
  await expect.poll(() => scene.admin`select from monitors where pause is not null`).toHaveLength(0)
  await scene.failTwice()
  await scene.expectFaults('fault', ['Server window'])
})

test('a locked table holds up no other queue', async () => {
  const scene = await startScene()
  const monitor = await scene.addMonitor('Acme')
  await addItemTo.surveys?.(scene.admin, monitor, 'Acme')
  await scene.admin.begin(async (sql) => {
    await sql`lock table report_mails`
    await scene.run()
    await expect.poll(() => sql`select from route_surveys where due_at <= now()`).toHaveLength(0)
  })
})

test('a notification whose outcome cannot be recorded is sent once', async () => {
  const scene = await startScene()
  await addItemTo.notifications?.(scene.admin, await scene.addMonitor('Acme'), 'Acme')
  await refuseUpdates(scene, 'pages', "new.state = 'accepted'")
  await scene.run()
  await scene.failTwice()
  await scene.admin`drop trigger planted on pages`
  await scene.retryNow()
  await expect.poll(() => scene.admin`select state from pages`).toEqual([{ state: 'accepted' }])
  expect(scene.sent).toHaveLength(1)
})

test('if not even a fault can be sent, sending counts as stalled', async () => {
  const scene = await startScene()
  await scene.admin`
    insert into pages (id, kind, step, round, recipient, address, text, facts, due_at)
    values (${newId()}, 'fault', 0, 0, 'operator', ${operatorPhone}, 'MAILSCOUT FAULT',
      '{"type": "text", "text": "MAILSCOUT FAULT"}', now())`
  await refuseUpdates(scene, 'pages', "new.state = 'accepted'")
  const runner = await scene.run()
  await expect.poll(() => runner.stalledMs().notification).toBeGreaterThan(10_000)
  await scene.admin`drop trigger planted on pages`
  await scene.retryNow()
  await expect.poll(() => runner.stalledMs().notification).toBe(0)
})

test('a task that throws in its worker process keeps its retry time, and becomes a fault', async () => {
  const scene = await startScene()
  await addItemTo['report review']?.(scene.admin, await scene.addMonitor('Acme'), 'Acme')
  const heavyWork: HeavyWork = { run: () => Promise.reject(new Error('planted')) }
  await scene.run({ heavyWork })
  await expect.poll(scene.failures).toMatchObject([{ attempts: 1 }])
  expect(await scene.admin`select from report_domains where review_at > now() + '4 min'`).toHaveLength(1)
  await scene.admin`update report_domains set review_at = now()`
  await scene.failTwice()
  await scene.expectFaults('fault', ['Review of DMARC and TLS reports for own.example (Acme)'])
})

test('a job that keeps throwing is a fault too', async () => {
  const scene = await startScene()
  let isBroken = true
  const run = async () => {
    if (isBroken) throw new Error('planted')
  }
  await scene.run()
  const stop = new SupervisedJob(scene.context, { name: 'tidying up', everyMs: 1000, run }).start()
  onTestFinished(stop)
  await scene.failTwice()
  await scene.expectFaults('fault', ['Tidying up'])
  expect(scene.sent).toMatchObject([
    { text: expect.stringContaining('Tidying up: It keeps failing: "planted"') },
  ])
  isBroken = false
  await expect.poll(scene.failures).toEqual([])
})

test('the watchdog hears of a safety net that throws after its claim, and of its recovery', async () => {
  const { admin, context } = await startScene()
  await admin`alter table fleet add constraint planted check (silence_checks = 0)`
  const workers = await startWorkers({ ...context, retentionDays: null, silenceMarginMs: 6000 })
  onTestFinished(workers.stop)
  await expect.poll(workers.findProblem).toMatchObject({ kind: 'safety_net_stopped' })
  await admin`alter table fleet drop constraint planted`
  // The database's clock is not the fast one, so the next interval is begun here.
  const afterInterval = () => admin`update fleet set silence_checked_at = null`.then(workers.findProblem)
  await expect.poll(afterInterval).toBeNull()
})
