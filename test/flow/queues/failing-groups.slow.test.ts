/** One incident of a group makes the alerting engine throw, also in a group that needs a worker process. */
import { expect, test } from 'vitest'
import { openEscalations, reviewAfterEdit } from '../../../coordinator/store/alerting/reviews.ts'
import { copyMonitor } from '../../support/samples/copy-monitor.ts'
import { newId } from '../../support/samples/watched-monitor.ts'
import { startScene } from './scene.ts'

test.each([
  ['in this process', 4],
  ['in a worker process', 600],
])('an incident that makes the engine throw does not silence its group %s', async (_where, monitors) => {
  const scene = await startScene()
  const { admin } = scene
  const broken = await scene.addMonitor('Broken')
  await copyMonitor(admin, broken.id, monitors - 1)
  await admin`update monitors set name = 'Healthy', assign_at = null where id <> ${broken.id}`
  await admin`
    insert into maintenance_windows (customer_id, id, version, name, schedule, monitor_ids)
    values (${broken.customerId}, ${newId()}, 1, 'Odd', '{"kind": "weekly"}', ${[broken.id]}::uuid[])`
  const open = async (where: string) => {
    const incidents = await admin.unsafe(`
      insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, down_at, cause,
        vantages, server, diagnose_at)
      select customer_id, gen_random_uuid(), id, right(id::text, 8), 'down', now(), now(), now(),
        '{"outcome":"timeout","place":null,"text":"not back","facts":{"code":"nothing"}}',
      '[]', '192.0.2.1', 'infinity'
      from monitors where ${where} returning id`)
    await openEscalations(
      admin,
      incidents.map(({ id }) => id),
    )
  }
  await open("name = 'Broken'")
  await scene.run()
  await scene.failTwice()
  await open("name = 'Healthy'")
  const alerted = () => admin`select from pages where kind = 'down' and state = 'accepted'`
  await expect.poll(async () => (await alerted()).length).toBeGreaterThan(0)
  const screened = () => admin`select from escalations where progress ? 'screened'`
  await expect.poll(async () => (await screened()).length).toBe(monitors - 1)
  await reviewAfterEdit(admin, broken.customerId)
  await expect.poll(() => admin`select from alert_reviews where subject_id is null`).toHaveLength(0)
  await scene.expectFaults('fault', ['Alerting for Broken (Broken)'])
})
