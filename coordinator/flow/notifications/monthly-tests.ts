/** Queues the monthly test alerts. In the outbox, they are retried and counted like alerts. */
import { teamId } from '../../core/access/team.ts'
import { isTimeForTests, testIntervalMs } from '../../core/notifications/monthly-test.ts'
import type { Sql } from '../../store/db/connection.ts'
import { type DueTest, lockDueTests } from '../../store/notifications/monthly-tests.ts'
import { insertNotifications } from '../../store/notifications/outbox.ts'
import { smsLeftForTests } from '../../store/notifications/sms-allowance.ts'
import { type DatabaseContext, inTransaction } from '../context.ts'
import { buildNotification } from './write-notifications.ts'

/** A real alert must not wait behind thousands of tests. */
const testsAtOnceMax = 50
const draft = { kind: 'test', alert: { type: 'test', is_monthly: true } } as const

export const queueMonthlyTests = (context: DatabaseContext, nowMs: number): Promise<void> =>
  inTransaction(context, async (tx) => {
    const operators = tx.settings.operator
      .filter(({ options }) => options?.monthly_test)
      .map(({ address, destination }) => ({ address, channel: destination.kind }))
    const due = await lockDueTests(tx.sql, operators, nowMs - testIntervalMs)
    const zones = [...new Set(due.map(({ time_zone }) => time_zone))]
    const awake = new Set(zones.filter((zone) => isTimeForTests(nowMs, zone)))
    const chosen = await withinLimits(
      tx.sql,
      due.filter(({ time_zone }) => awake.has(time_zone)),
    )
    const tests = chosen.map((to) =>
      buildNotification(tx, { customer_id: to.customer_id, id: null }, draft, to),
    )
    await insertNotifications(tx.sql, tests, nowMs)
  })

/** A test SMS beyond the customer's daily allowance waits for another day. */
async function withinLimits(sql: Sql, due: readonly DueTest[]): Promise<DueTest[]> {
  const chosen: DueTest[] = []
  const smsLeft = new Map<string, number>()
  for (const test of due) {
    const { channel, customer_id } = test
    if (channel === 'sms' && customer_id !== null && customer_id !== teamId) {
      const left = smsLeft.get(customer_id) ?? (await smsLeftForTests(sql, customer_id))
      smsLeft.set(customer_id, left - 1)
      if (left <= 0) continue
    }
    if (chosen.push(test) === testsAtOnceMax) break
  }
  return chosen
}
