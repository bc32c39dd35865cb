/** Breaks the mailbox of 1,000 forwards in one way after another, each for longer than an alert takes. */
import { before, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import type { ForwardMailbox } from './forward-mailbox.ts'
import { startManyForwards } from './many-forwards.ts'
import { until } from './until.ts'

const patiently = { withinMs: 12 * 60_000, everyMs: 5000 }

export function testFailingMailbox(...faults: (keyof ForwardMailbox['faults'])[]): void {
  let world: Awaited<ReturnType<typeof startManyForwards>>
  before(async () => {
    world = await startManyForwards()
  })

  for (const name of faults)
    test(`a mailbox that is ${name} gives no customer a DOWN, and the operator is told`, async (t) => {
      const { mailbox, api } = world
      const [told, startedMs] = [world.toOperator().length, performance.now()]
      const awaitSms = (pattern: RegExp) =>
        until(
          `${pattern}`,
          () =>
            world
              .toOperator()
              .slice(told)
              .find((text) => pattern.test(text)),
          patiently,
        )
      await mailbox.faults[name].begin()
      const warning = await awaitSms(/^MAILSCOUT FAULT(?! OVER).*Forward mailbox/)
      t.diagnostic(`after ${Math.round((performance.now() - startedMs) / 1000)} s: ${warning}`)
      await setTimeout(Math.max(0, startedMs + 8 * 60_000 - performance.now()))
      await world.assertNoDown()
      await mailbox.faults[name].end()
      // The customers' server does not retry at once, so the tests of the last minutes are still missing.
      await awaitSms(/OVER.*Forward mailbox/)
      await until('no problem', async () => (await mailbox.problem(api)) === null, patiently)
      await world.awaitUp()
      await world.assertNoDown()
      t.diagnostic(
        JSON.stringify([await world.outcomes(), world.toOperator().slice(told), world.toCustomers()]),
      )
    })
}
