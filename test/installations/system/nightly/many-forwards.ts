/** 1,000 forwards share one Dovecot mailbox for half an hour. */
import assert from 'node:assert/strict'
import { before, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { startManyForwards } from '../lab/many-forwards.ts'

let world: Awaited<ReturnType<typeof startManyForwards>>
before(async () => {
  world = await startManyForwards()
})

// In parts, because one test may take only half an hour.
for (const minutes of [10, 20, 30])
  test(`no test fails and the mailbox does not grow, up to minute ${minutes}`, async (t) => {
    const { mailbox } = world
    const failures = ({ ok: _, ...others }: Record<string, number>) => others
    const before = { outcomes: await world.outcomes(), logins: mailbox.logins() }
    const sizes = []
    for (let look = 0; look < 60; look += 1) {
      await setTimeout(10_000)
      sizes.push(mailbox.size())
    }
    const outcomes = await world.outcomes()
    t.diagnostic(
      `${JSON.stringify(outcomes)}; in the mailbox: at most ${Math.max(...sizes)}, at the end ${sizes.at(-1)}`,
    )
    assert.deepEqual(failures(outcomes), failures(before.outcomes))
    assert.ok(Math.min(...sizes.slice(-6)) < 20, sizes.join())
    assert.equal(mailbox.logins(), before.logins, 'each probe keeps its one connection')
    assert.deepEqual(
      [await mailbox.problem(world.api), world.toOperator(), world.toCustomers()],
      [null, [], []],
    )
  })
