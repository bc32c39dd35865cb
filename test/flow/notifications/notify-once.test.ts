import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { hourMs } from '../../../common/durations.ts'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import type { NoticeKey } from '../../../coordinator/core/notifications/once.ts'
import { inTransaction, type Transaction } from '../../../coordinator/flow/context.ts'
import { notifyOperatorOnce } from '../../../coordinator/flow/notifications/notify-once.ts'
import { tidyUp } from '../../../coordinator/store/db/housekeeping.ts'
import { claimNotice } from '../../../coordinator/store/notifications/notice-keys.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { type ClockedDatabase, clockedDatabase } from '../../support/database/clock.ts'
import { databaseOfRelease } from '../../support/database/released.ts'
import { newId } from '../../support/samples/watched-monitor.ts'

const startMs = Date.parse('2026-01-05T00:00:00Z')

let db: ClockedDatabase
beforeAll(async () => {
  db = await clockedDatabase()
})
afterAll(() => db.drop())

/** Those of `hours` at which the notice is sent. */
async function sentAt(own: ClockedDatabase, key: NoticeKey, hours: number[]): Promise<number[]> {
  const sent = []
  for (const hour of hours) {
    await own.setClock(startMs + hour * hourMs)
    if (await claimNotice(own.database.system, key)) sent.push(hour)
  }
  return sent
}

test.for([
  ['probe_rejected', [0, 24, 70]],
  ['probe_listed', [0, 24, 70]],
  ['sms_exceeded', [0, 24, 70]],
  ['relay_capped', [0, 70]],
] as const)('%s, seen again and again, is sent at the hours %j', async ([type, expected]) => {
  expect(await sentAt(db, { type, subject_id: newId() }, [0, 0, 23, 24, 45, 70])).toEqual(expected)
})

test('types and subjects do not silence each other, and housekeeping ends no quiet time', async () => {
  const subject_id = newId()
  const keys: NoticeKey[] = [
    { type: 'probe_rejected', subject_id },
    { type: 'relay_capped', subject_id },
    { type: 'probe_rejected', subject_id: newId() },
  ]
  for (const key of keys) expect(await sentAt(db, key, [0])).toEqual([0])
  await tidyUp(db.database.system)
  for (const key of keys) expect(await sentAt(db, key, [1])).toEqual([])
})

test('of several coordinators one notifies, and a transaction that fails does not count', async () => {
  const context = {
    database: db.database,
    runtime,
    logger,
    coordinatorId: newId(),
    operatorWaitMs: 0,
    settings: testSettings({ operatorPhone: '+61400000000' }),
    publicUrl: null,
  }
  const probeId = newId()
  const notify = (tx: Transaction) =>
    notifyOperatorOnce(tx, probeId, { type: 'probe_rejected', name: 'eu', rejected_by: 5 })
  const failing = inTransaction(context, async (tx) => {
    await notify(tx)
    throw new Error('killed')
  })
  await expect(failing).rejects.toThrow('killed')
  await Promise.all([1, 2, 3].map(() => inTransaction(context, notify)))
  expect(await db.admin`select kind, address from pages`).toMatchObject([
    { kind: 'probe_rejected', address: '+61400000000' },
  ])
})

test('an upgrade neither repeats a notice nor delays the next', async () => {
  const id = newId()
  const unreported = newId()
  const own = await clockedDatabase(await databaseOfRelease(77), (admin) =>
    admin.unsafe(`
      update clock.time set at = to_timestamp(${startMs / 1000});
      insert into probes (id, name, region, rejection_alert_at, relay_capped_at) values
        ('${id}', 'eu', 'eu', now() + interval '2 hours', now() - interval '20 hours'),
        ('${unreported}', 'us', 'us', null, null);
      insert into domains (id, probe_id, name, due_at, alerted_at)
      values ('${id}', '${id}', 'eu.example', now(), now() - interval '18 hours');
      insert into customers (id, name, deleted_at, sms_exceeded_at)
      values ('${id}', 'Example', now(), now() - interval '16 hours')`),
  )
  onTestFinished(own.drop)
  const hours = [0, 2, 4, 6, 8]
  expect(await sentAt(own, { type: 'probe_rejected', subject_id: unreported }, hours)).toEqual([0])
  expect(await sentAt(own, { type: 'probe_rejected', subject_id: id }, hours)).toEqual([2])
  expect(await sentAt(own, { type: 'probe_listed', subject_id: id }, hours)).toEqual([6])
  expect(await sentAt(own, { type: 'sms_exceeded', subject_id: id }, hours)).toEqual([8])
  expect(await sentAt(own, { type: 'relay_capped', subject_id: id }, [3, 27])).toEqual([27])
})
