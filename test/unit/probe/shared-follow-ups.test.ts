/** The follow-ups of many domains of one server, none of which answers. */

import { expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { instantNow, uuidv7 } from '../../../common/runtime.ts'
import type { TestResult } from '../../../common/wire/results.ts'
import { createJournal } from '../../../probe/runner/journal.ts'
import { RunningTests } from '../../../probe/runner/running-tests.ts'
import { followUpOrder, jobOrder, type MonitorOrder } from '../../../probe/runner/test-order.ts'
import { silentFrom } from '../../../probe/schedule/shared-follow-ups.ts'
import { retryingPerServerMax } from '../../../probe/schedule/spent-follow-ups.ts'
import { openStore } from '../../../probe/store.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { testPlan } from '../../support/probe/plans.ts'

/** The follow-up is due after 90 s, and the short timeout after 180 s. */
const quick = { overdue_s: 30, timeout_s: 600, slow_s: 120 }
const domains = silentFrom + 30

/** Sends a message to each domain. `addressOf`: its server, by the number of the message. */
function probe(addressOf = (_: number) => '192.0.2.1', server = { isReachable: true }) {
  const runtime = new FakeRuntime()
  const store = openStore(':memory:')
  onTestFinished(() => store.close())
  const results: TestResult[] = []
  const followUps: MonitorOrder[] = []
  let sentCount = 0
  const tests: RunningTests = new RunningTests({
    runtime,
    store,
    logger,
    journal: createJournal({ store, bootId: runtime.bootId }),
    spool: { put: (record) => void (record.kind === 'result' && results.push(record.body)) },
    runner: {
      look: async () => undefined,
      async send(_, startedAt) {
        const detail = { address: addressOf(sentCount++) }
        if (!server.isReachable)
          return { kind: 'failed', failure: { outcome: 'unreachable', permanent: false, stages: [], detail } }
        return { kind: 'sent', sent: { startedAt, at: instantNow(runtime), stages: [], detail } }
      },
    },
    followUp(first) {
      const order = followUpOrder(uuidv7(runtime), first)
      followUps.push(order)
      tests.begin(order)
      return order.id
    },
    clock: () => null,
    onEnd() {},
    onControlWanted() {},
    onRecord() {},
    onChange() {},
  })
  const firsts = Array.from({ length: domains }, () => {
    const plan = testPlan({ ...quick, monitor_id: uuidv7(runtime) })
    return jobOrder(uuidv7(runtime), { id: uuidv7(runtime), cause: 'confirm', plan })
  })
  for (const order of firsts) tests.begin(order)
  return {
    firsts,
    followUps,
    running: () => tests.running('test'),
    timedOut: () => results.filter(({ detail }) => detail.short_timeout_s !== undefined).length,
    reply(order: MonitorOrder | undefined) {
      const back = { at: instantNow(runtime), stampAtMs: 0, detail: {} }
      tests.take(order?.id ?? '', { kind: 'returned', back })
    },
    async wait(seconds: number) {
      for (let second = 0; second < seconds; second++) {
        await runtime.advanceAsync(1000)
        tests.wake(runtime.monotonicMs())
      }
    },
  }
}

test('a stuck queue gets few follow-ups, and every test still ends at the short timeout', async () => {
  const { followUps, timedOut, wait } = probe()
  await wait(179)
  expect([followUps.length, timedOut()]).toEqual([silentFrom, 0])
  await wait(1)
  expect(timedOut()).toBe(domains)
})

test('domains at different servers each get their own', async () => {
  const { followUps, wait } = probe((number) => `192.0.2.${number % 2}`)
  await wait(90)
  expect(followUps).toHaveLength(domains)
})

test('once the server answers a new message, the others are sent, and have their minute', async () => {
  const { followUps, reply, timedOut, wait } = probe()
  await wait(170)
  reply(followUps.at(-1))
  expect(followUps).toHaveLength(domains)
  await wait(59)
  expect(timedOut()).toBe(silentFrom - 1)
  await wait(1)
  expect(timedOut()).toBe(domains - 1)
})

test('a reply from the backlog brings on no follow-ups', async () => {
  const { firsts, followUps, reply, wait } = probe()
  await wait(170)
  reply(firsts[0])
  expect(followUps).toHaveLength(silentFrom)
})

test('once the first tests have failed, only a few go on trying an unreachable server', async () => {
  const { running, timedOut, wait } = probe(undefined, { isReachable: false })
  await wait(179)
  expect(running()).toBe(2 * domains)
  await wait(1)
  expect(timedOut()).toBe(domains)
  await wait(150)
  expect(running()).toBe(retryingPerServerMax)
})

test('they all go on trying if their first tests have passed', async () => {
  const { firsts, reply, running, wait } = probe(undefined, { isReachable: false })
  await wait(100)
  for (const first of firsts) reply(first)
  await wait(230)
  expect(running()).toBe(domains)
})
