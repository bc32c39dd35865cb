/**
 * The database goes away in the middle of due work: the work stays due, and is done as soon as the database
 * is back.
 */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { judgeNext } from '../../../coordinator/flow/incidents/judge.ts'
import type { Operations, Store } from '../../../coordinator/store/flow-store.ts'
import { freshDatabase, type TestDatabase } from '../../support/database.ts'
import { WatchedMonitor } from '../../support/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

/** A store with some operations replaced by the test. */
const playing = (store: Store, played: Partial<Operations>): Store => ({
  transaction: (work) => store.transaction((tx) => work({ ...tx, ...played })),
})

/** Like a crash of the server. */
const cutConnections = () => own.admin`
  select pg_terminate_backend(pid) from pg_stat_activity
  where datname = current_database() and application_name = 'mailscout system'`

const suspected = async () => {
  await own.admin`update monitor_states set judge_at = null`
  const monitor = await WatchedMonitor.create(own)
  await monitor.report('us', [{ outcome: 'timeout', agoS: 600 }])
  return monitor
}

test('a judgement that the database interrupts is made again as soon as it is back', async () => {
  const monitor = await suspected()
  const { context } = monitor
  const interrupted: Store = {
    transaction: (work) =>
      context.store.transaction((tx) =>
        work({
          ...tx,
          async loadEvidence(claimed) {
            await cutConnections()
            return await tx.loadEvidence(claimed)
          },
        }),
      ),
  }
  await expect(judgeNext({ ...context, store: interrupted })).rejects.toThrow()
  expect(await judgeNext(context)).toBe(true)
  expect((await monitor.state()).decision).toBe('suspected')
})

test('a judgement that fails by itself is left alone for a while, so that the others get their turn', async () => {
  const monitor = await suspected()
  const { context } = monitor
  const failing = playing(context.store, {
    loadEvidence: () => Promise.reject(new Error('no such evidence')),
  })
  await expect(judgeNext({ ...context, store: failing })).rejects.toThrow('no such evidence')
  expect(await judgeNext(context)).toBe(false)
  await monitor.passTime(60)
  expect(await judgeNext(context)).toBe(true)
})
