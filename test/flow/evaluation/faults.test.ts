/** The database disconnects during due work. The work stays due, and runs as soon as the database is back. */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { evaluateNext } from '../../support/coordinator/queues.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { sessionsWaitingForLocks } from '../../support/database/locks.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

/** Simulates a server crash. */
const cutConnections = () => own.admin`
  select pg_terminate_backend(pid) from pg_stat_activity
  where datname = current_database() and application_name = 'mailscout system'`

const suspected = async () => {
  await own.admin`update monitor_states set judge_at = null`
  const monitor = await WatchedMonitor.create(own)
  await monitor.report('us', [{ outcome: 'timeout', agoS: 600 }])
  return monitor
}

test('an evaluation that a database failure interrupts is retried as soon as the database is back', async () => {
  const monitor = await suspected()
  const { context } = monitor
  // The lock stops the evaluation while it reads its evidence.
  await own.admin.begin(async (sql) => {
    await sql`lock table overdues`
    const interrupted = expect(evaluateNext(context)).rejects.toThrow()
    await expect.poll(() => sessionsWaitingForLocks(own.admin)).toBeGreaterThan(0)
    await cutConnections()
    await interrupted
  })
  // Like the worker, it tries again if it gets an idle connection whose end has not been noticed yet.
  await expect.poll(() => evaluateNext(context)).toBe(true)
  expect((await monitor.state()).decision).toBe('suspected')
})

test('an evaluation that fails for another reason is postponed, so that the others can run', async () => {
  const monitor = await suspected()
  const { context } = monitor
  await own.admin`alter table overdues rename to missing`
  await expect(evaluateNext(context)).rejects.toThrow('overdues')
  await own.admin`alter table missing rename to overdues`
  await own.admin`update failed_items set retry_at = now() + interval '1 minute'`
  expect(await evaluateNext(context)).toBe(false)
  await monitor.passTime(60)
  expect(await evaluateNext(context)).toBe(true)
})
