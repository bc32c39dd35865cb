/** Tests that skipped their login, as the coordinator reads them from the database. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { type ResultSpec, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
let monitor: WatchedMonitor
beforeAll(async () => {
  api = await startTestApi()
})
beforeEach(async () => {
  const auth = { user: 'scout', secret: uuidOf(1) }
  const target = { host: 'pop.acme.example', port: 995, tls: 'implicit', auth } as const
  const times = { period_s: 60, timeout_s: 30, slow_s: 10, open_period_s: 60 }
  monitor = await WatchedMonitor.create(api, { settings: { kind: 'pop3', target, ...times } })
})
afterAll(() => api?.stop())

type Seen = Pick<ResultSpec, 'outcome' | 'detail'>
const passed: Seen = { outcome: 'ok' }
const failed: Seen = { outcome: 'auth', detail: { stage: 'auth', server_words: '-ERR Login failed.' } }
const backedOff: Seen = { outcome: 'not_run', detail: { login_skipped: 'backoff' } }
const delayed: Seen = {
  outcome: 'not_run',
  detail: { stage: 'auth', login_skipped: 'delay', login_delay_s: 300 },
}
const tooEarly: Seen = { outcome: 'auth', detail: { stage: 'auth', login_delay_s: 300 } }

const tell = (region: string, seen: Seen, ...agosS: number[]) =>
  monitor.report(
    region,
    agosS.map((agoS) => ({ ...seen, agoS, tookS: 1, cause: 'open' })),
  )
async function decision(): Promise<string> {
  await monitor.evaluate()
  return (await monitor.state()).decision
}
const verdicts = async () =>
  (await api.operator('GET', `/v1/monitors/${monitor.id}`)).body.verdicts.map(
    ({ verdict }: { verdict: string }) => verdict,
  )
const everyMinute = (fromS: number) =>
  Array.from({ length: fromS / 60 }, (_, index) => fromS - index * 60 - 55)

test('skipped logins confirm nothing', async () => {
  for (const region of ['eu', 'us', 'ap']) {
    await tell(region, failed, 300)
    await tell(region, backedOff, ...everyMinute(240))
  }
  expect(await decision()).toBe('suspected')
})

test('skipped logins do not replace or age the real failures, however many there are', async () => {
  for (const region of ['eu', 'us', 'ap']) {
    await tell(region, failed, 1500, 1300)
    await tell(region, backedOff, ...everyMinute(1200))
  }
  expect([await decision(), await verdicts()]).toEqual(['down', ['fail', 'fail', 'fail']])
})

test('a successful login from one location makes the others retry theirs, once', async () => {
  for (const region of ['us', 'ap']) await tell(region, failed, 50)
  await tell('eu', passed, 20)
  await decision()
  await tell('eu', passed, 10)
  await decision()
  const retries = await api.admin`select from jobs where monitor_id = ${monitor.id} and retry_login`
  expect(retries).toHaveLength(2)
})

test.each([
  ['names its LOGIN-DELAY', delayed],
  ['gives no reason within its LOGIN-DELAY', tooEarly],
])('a server that %s is up while one location logs in', async (_, seen) => {
  await tell('eu', passed, 280)
  for (const region of ['us', 'ap']) await tell(region, seen, ...everyMinute(300))
  await tell('eu', delayed, 5)
  expect(await decision()).toBe('up')
})

test('a server that delays every login is down', async () => {
  for (const region of ['eu', 'us', 'ap']) {
    await tell(region, passed, 900)
    await tell(region, delayed, 100, 5)
  }
  expect(await decision()).toBe('down')
})
