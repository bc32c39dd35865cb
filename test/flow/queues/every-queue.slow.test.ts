/** An item that keeps throwing, in each queue. The database refuses every change to its row. */

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { declareQueues, type QueueContext } from '../../../coordinator/process/queues.ts'
import { listDueKeys } from '../../../coordinator/store/queues/due-rows.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { rememberRows } from '../../support/database/rows.ts'
import { addItemTo, mailbox, singleItemQueues } from './due-items.ts'
import { startScene } from './scene.ts'

// Declaring a queue uses nothing of its context.
const queues = declareQueues({ database: {} } as QueueContext).map(({ rows }) => rows)

let own: TestDatabase
let restoreRows: () => Promise<void>
beforeAll(async () => {
  own = await freshDatabase()
  restoreRows = await rememberRows(own.admin)
})
afterAll(() => own?.drop())
beforeEach(async () => {
  await own.admin`drop function if exists refuse cascade`
  await restoreRows()
})

test.each(queues)('$queue: the others go on, and the operator hears of it and of its end', async (rows) => {
  const scene = await startScene(own)
  const { admin, context } = scene
  const otherRows = singleItemQueues.includes(rows.queue)
    ? queues.find(({ queue }) => queue === 'pauses')
    : rows
  const broken = await scene.addMonitor('Broken')
  const healthy = await scene.addMonitor('Healthy')
  const planted = await addItemTo[rows.queue]?.(admin, broken, 'Broken')
  await addItemTo[otherRows?.queue ?? '']?.(admin, healthy, 'Healthy')
  const due = () => listDueKeys(admin, otherRows ?? rows, 10)
  expect(await due()).toHaveLength(otherRows === rows ? 2 : 1)
  await admin.unsafe(`
    create function refuse() returns trigger language plpgsql as $$ begin raise 'planted'; end $$;
    create trigger planted before update or delete on ${rows.table}
      for each row when (${planted?.row}) execute function refuse()`)
  await admin`update probes set last_seen_at = now(), connected_at = now()`

  Object.defineProperty(context.settings, 'reportMailbox', { value: mailbox })
  await scene.run()
  await scene.failTwice()
  await expect.poll(due).toEqual([])
  expect(await scene.failures()).toMatchObject([{ queue: rows.queue }])
  await scene.expectFaults('fault', [planted?.name ?? ''])

  await admin.unsafe(`drop trigger planted on ${rows.table}`)
  await scene.retryNow()
  await expect.poll(scene.failures).toEqual([])
  await expect.poll(() => listDueKeys(admin, rows, 10)).toEqual([])
  await scene.expectFaults('fault_over', [planted?.name ?? ''])
})
