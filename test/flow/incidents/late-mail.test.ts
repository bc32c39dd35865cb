/** What people read when Quick alerts on mail that turns out to be late, not lost. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { reviewAlerts } from '../../support/notifications/sending.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())

const quick = { follow_up: true }
const detail = { short_timeout_s: 180, relay: 'smtp.relay.example' }
const timedOut = { outcome: 'timeout', cause: 'open', agoS: 181, tookS: 180, detail } as const

/** Behind a relay, a message from after the greylisting delay must time out too. */
const before = { ...timedOut, agoS: 515 }

async function delayed() {
  const monitor = await WatchedMonitor.create(api, { regions: ['eu'], settings: quick })
  const overdue = monitor.result(timedOut)
  /** Evaluates the monitor, and delivers the messages that are due. */
  const news = async () => {
    await monitor.evaluate()
    await reviewAlerts(monitor.context)
    const sent = await api.admin`
      update pages set state = 'accepted', accepted_at = now()
      where customer_id = ${monitor.customerId} and state = 'pending' returning text`
    return sent.map(({ text }) => text).join('\n')
  }
  await monitor.report('eu', [before, overdue])
  return { monitor, overdue, news, alert: await news() }
}

async function passTwice(monitor: WatchedMonitor, outcome: 'ok' | 'slow', rtt_ms: number, inS = 30) {
  for (const startS of [inS, inS + 1])
    await monitor.report('eu', [{ outcome, cause: 'open', agoS: -startS, tookS: 0, rtt_ms }])
}

test('behind a relay the alert says delayed or lost, and the monitor names the relay', async () => {
  const { monitor, alert } = await delayed()
  expect(alert).toMatch(/^DOWN .*: mail delayed or lost/)
  const { body } = await api.operator('GET', `/v1/monitors/${monitor.id}`)
  expect(body.verdicts).toMatchObject([{ relay: 'smtp.relay.example' }])
})

test('the recovery says that the mail came late', async () => {
  const { monitor, overdue, news } = await delayed()
  const late = {
    test_id: overdue.id,
    monitor_id: monitor.id,
    returned_at: overdue.started_at + 360_000,
    rtt_ms: 360_000,
    stamp_at: null,
  }
  await monitor.report('eu', [], { lates: [late] })
  await passTwice(monitor, 'ok', 1000)
  expect(await news()).toMatch(/^UP .*Mail came late, after 6 min/)
  expect(await monitor.incidents()).toMatchObject([{ cause: { place: 'returned_late' } }])
})

test('or that it may still come, if the relay has not retried it yet', async () => {
  const { monitor, news } = await delayed()
  await passTwice(monitor, 'ok', 1000)
  expect(await news()).toMatch(/^UP .*Earlier mail may still come late/)
})

test('while all mail is four minutes late, the recovery says SLOW, and UP follows when that ends', async () => {
  const { monitor, news } = await delayed()
  await passTwice(monitor, 'slow', 240_000)
  expect(await news()).toMatch(/^SLOW .*Mail arrives, but takes 4 min/)
  await monitor.passTime(3600)
  expect(await news()).toBe('')
  await passTwice(monitor, 'ok', 1000, 60)
  await monitor.evaluate()
  await monitor.passTime(300)
  expect(await news()).toMatch(/^UP /)
  await monitor.passTime(300)
  expect(await news()).toBe('')
})

test('the delays of a group end in one UP, or one every five minutes', async () => {
  const { monitor: first, news } = await delayed()
  const others: WatchedMonitor[] = []
  for (let count = 0; count < 3; count++)
    others.push(await WatchedMonitor.create(api, { beside: first, regions: ['eu'], settings: quick }))
  for (const other of others) await other.report('eu', [before, timedOut])
  await news()
  await api.admin`update incidents set server = '192.0.2.25', server_name = 'mx.host.example'
    where customer_id = ${first.customerId}`
  await first.passTime(300)
  await news()
  for (const monitor of [first, ...others]) await passTwice(monitor, 'slow', 240_000)
  expect(await news()).toMatch(/^SLOW 4 monitors/)
  await first.passTime(3600)
  const newsAfterDelayOf = async (monitor: WatchedMonitor | undefined) => {
    await passTwice(monitor ?? expect.unreachable(), 'ok', 1000, 60)
    await api.admin`update alert_reviews set due_at = now() where customer_id = ${first.customerId}`
    return await news()
  }
  expect([await newsAfterDelayOf(first), await newsAfterDelayOf(others[0])]).toEqual(['', ''])
  await first.passTime(300)
  expect(await news()).toMatch(/^UP 2 monitors/)
  expect(await newsAfterDelayOf(others[1])).toBe('')
  expect(await newsAfterDelayOf(others[2])).toMatch(/^UP 2 monitors/)
})

test('a late reply from the outage does not lengthen the short timeout', async () => {
  const { monitor, news } = await delayed()
  const overdueS = async () => (await api.operator('GET', `/v1/monitors/${monitor.id}`)).body.overdue_s
  const pass = async (outcome: 'ok' | 'slow', rtt_ms: number, inS: number) => {
    const agoS = (monitor.startMs - Date.now()) / 1000 - inS
    await monitor.report('eu', [{ outcome, cause: 'open', agoS, tookS: 0, rtt_ms }])
    // A pass does not start the evaluation of a healthy monitor.
    await api.admin`update monitor_states set judge_at = now() where monitor_id = ${monitor.id}`
  }
  await pass('slow', 347_000, 0)
  await pass('ok', 1000, 10)
  expect(await news()).toMatch(/^UP /)
  expect(await overdueS()).toBe(30)
  await pass('slow', 347_000, 30)
  await monitor.evaluate()
  expect(await overdueS(), 'one late reply is chance').toBe(30)
})
