/** Runs every queue, with a fast poll. */
import { expect, onTestFinished } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { startRunner } from '../../../coordinator/flow/queues/runner.ts'
import { installationReview } from '../../../coordinator/flow/warnings/installation.ts'
import { declareQueues, type QueueContext } from '../../../coordinator/process/queues.ts'
import { queueContextOf } from '../../support/coordinator/all-queues.ts'
import { contextOf } from '../../support/coordinator/queues.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { fastRuntime } from '../../support/fast-runtime.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

export const operatorPhone = '+61491570000'

/** Without `given`, the test has a database of its own. */
export async function startScene(given?: TestDatabase) {
  const own = given ?? (await freshDatabase())
  const { admin } = own
  const sent: { to: string; text: string }[] = []
  const send = async ({ to, text }: { to: string; text: string }) => {
    sent.push({ to, text })
    return {}
  }
  const settings = testSettings({ operatorPhone, gateways: [{ name: 'kannel', kind: 'http', send }] })
  const context = queueContextOf({ ...contextOf(own.database), runtime: fastRuntime(20), settings })
  let stop = async () => {}
  onTestFinished(async () => {
    await stop()
    if (given === undefined) await own.drop()
  })
  const failures = () => admin<{ queue: string; attempts: number; delay_s: number }[]>`
    select queue, error, attempts, round(date_part('epoch', retry_at - now())) as delay_s from failed_items`
  const retryNow = () => admin`update failed_items set retry_at = now()`
  const faults = async (kind: string) =>
    (
      await admin`select facts->>'name' as name from pages where kind = ${kind} and state = 'accepted'
        and facts->>'fault_kind' = 'background_work' order by 1`
    ).map(({ name }) => name)
  return {
    own,
    admin,
    context,
    sent,
    failures,
    retryNow,
    async addMonitor(name: string, options: Parameters<typeof WatchedMonitor.create>[1] = {}) {
      const monitor = await WatchedMonitor.create(own, options)
      await admin`update monitors set name = ${name} where id = ${monitor.id}`
      await admin`update customers set name = ${name} where id = ${monitor.customerId}`
      return monitor
    },
    async run(changes: Partial<QueueContext> = {}) {
      const runner = await startRunner(context, declareQueues({ ...context, ...changes }))
      stop = runner.stop
      return runner
    },
    /** Waits until `count` items have failed twice. */
    async failTwice(count = 1): Promise<void> {
      const failedTwice = async () => {
        await admin`update failed_items set retry_at = now() where attempts = 1`
        return (await failures()).filter(({ attempts }) => attempts > 1)
      }
      await expect.poll(failedTwice).toHaveLength(count)
    },
    /** Lets six minutes pass for the faults, and expects these messages to have reached the operator. */
    async expectFaults(kind: 'fault' | 'fault_over', names: string[]): Promise<void> {
      // On the fast clock, a busy machine would exceed the time limit of a source.
      const review = installationReview({ ...context, runtime: systemRuntime })
      await review()
      await admin`
        update findings set since = since - interval '6 minutes', gone_at = gone_at - interval '6 minutes'
        where kind = 'background_work'`
      await review()
      await expect.poll(() => faults(kind)).toEqual(names)
    },
  }
}
