/** How the coordinator evaluates follow-up tests, what it learns from replies, and when it tests early. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { MonitorSettings } from '../../../coordinator/contract/monitors/monitor-settings.ts'
import { takeDomainResults } from '../../../coordinator/flow/domains/take-results.ts'
import { readJobsToSend } from '../../../coordinator/store/fleet/probe-link.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testEarly } from '../../support/coordinator/queues.ts'
import { newId, type ResultSpec, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeEach(async () => {
  api = await startTestApi()
})
afterEach(() => api?.stop())

const quick = (regions = ['eu'], settings: Partial<MonitorSettings> = {}) =>
  WatchedMonitor.create(api, { regions, settings: { follow_up: true, ...settings } })
const unanswered = {
  outcome: 'timeout',
  cause: 'open',
  agoS: 181,
  tookS: 180,
  detail: { short_timeout_s: 180 },
} as const

test('one location needs no re-test after an unanswered follow-up, and the alert has the short timeout', async () => {
  const monitor = await quick()
  await monitor.report('eu', [unanswered])
  await monitor.evaluate()
  expect(await monitor.incidents()).toMatchObject([
    { kind: 'down', cause: { text: 'mail accepted, not back in 3 min' } },
  ])
})

test('a reply to the follow-up outweighs the message that was lost before it', async () => {
  const monitor = await quick()
  const lost = monitor.result({ outcome: 'timeout', cause: 'open', agoS: 601 })
  expect(
    await monitor.report('eu', [
      { outcome: 'ok', cause: 'follow_up', agoS: 511, first_test_id: lost.id },
      lost,
    ]),
  ).toEqual([])
  await monitor.evaluate()
  expect([(await monitor.state()).decision, await monitor.askedRegions()]).toEqual(['up', []])
})

test('an overdue message starts a confirmation at the other locations, whose follow-ups are accepted', async () => {
  const monitor = await quick(['eu', 'us', 'ap'])
  await api.admin`update assignments set epoch_ms = ${Date.now() - 35_000}::int8
    + case when probe_id = ${monitor.probe('eu').id} then 0 else -600000 end`
  const started_at = Date.now() - 35_000
  await monitor.report('eu', [], {
    overdues: [{ test_id: newId(), monitor_id: monitor.id, started_at, at: started_at + 30_000 }],
  })
  await monitor.evaluate()
  expect((await monitor.askedRegions()).toSorted()).toEqual(['ap', 'us'])
  expect(await readJobsToSend(api.admin, monitor.probe('us').id)).toMatchObject([{ plan: { overdue_s: 30 } }])
  expect(
    await monitor.report('us', [
      { ...(await monitor.job('us')), cause: 'follow_up', outcome: 'ok', agoS: 4 },
    ]),
  ).toEqual([])
})

test.each<[string, Partial<ResultSpec>, number]>([
  ['quick replies', { tookS: 14 }, 30],
  ['a server that has become slow', { tookS: 100 }, 240],
  ['a mailbox agent, however quick', { tookS: 2, detail: { mailbox_wait_ms: 500 } }, 120],
  ['a POP3 login delay', { tookS: 2, detail: { login_delay_s: 300 } }, 960],
])('the history of %s sets when a reply is overdue', async (_, reply, overdue_s) => {
  const monitor = await quick()
  await monitor.report(
    'eu',
    [400, 200].map((agoS) => ({ outcome: 'slow', cause: 'open', agoS, ...reply })),
  )
  await monitor.evaluate()
  const { body } = await api.operator('GET', `/v1/monitors/${monitor.id}`)
  expect(body).toMatchObject({ overdue_s, generation: overdue_s === 30 ? 1 : 2 })
})

test('a service check that fails starts the round trips of its mail system, once', async () => {
  const mail = await quick(['eu', 'us', 'ap'])
  const beside = { beside: mail }
  const classic = await WatchedMonitor.create(api, beside)
  const settings = {
    kind: 'imap',
    target: { host: 'imap.customer.example', port: 993, tls: 'implicit' },
  } as const
  const checks = [
    await WatchedMonitor.create(api, { ...beside, settings }),
    await WatchedMonitor.create(api, { ...beside, settings }),
  ]
  const { body } = await api.operator('POST', '/v1/mail-systems', {
    customer_id: mail.customerId,
    name: 'Mail',
  })
  await api.admin`update monitors set mail_system_id = ${body.id}`
  const failure = { outcome: 'unreachable', cause: 'open', agoS: 2, tookS: 1 } as const
  for (const check of checks) await check.report('eu', [failure], { controls: [] })
  await mail.evaluate()
  await testEarly(mail.context)
  expect(await mail.askedRegions(), "the failure may be the probe's own").toEqual([])
  await mail.report('eu', [])
  await mail.evaluate()
  await testEarly(mail.context)
  for (const monitor of [mail, classic]) expect(await monitor.askedRegions()).toEqual(['ap', 'eu', 'us'])
})

test('a changed MX record starts the round trips too', async () => {
  const monitor = await quick()
  const [domain] = await api.admin<{ id: string }[]>`select id from domains`
  const report = (mx: string) =>
    takeDomainResults(monitor.context, monitor.probe('eu').id, {
      domain_id: domain?.id ?? '',
      results: [],
      records: [{ kind: 'mx', name: 'customer.example', values: [`10 ${mx}`] }],
    }).then(() => testEarly(monitor.context))
  await report('old.customer.example')
  await report('old.customer.example')
  expect(await monitor.askedRegions()).toEqual([])
  await report('new.customer.example')
  expect(await monitor.askedRegions()).toEqual(['eu'])
})

test('tests that pass by their retries after a stop of the server teach it no slower speed', async () => {
  const monitor = await quick()
  const retried = (agoS: number, tookS: number): ResultSpec => {
    const started_at = monitor.startMs - agoS * 1000
    const detail = { attempts: 5, last_failed_attempt: { outcome: 'unreachable', started_at } } as const
    return { outcome: 'slow', cause: 'open', agoS, tookS, sent_at: started_at + (tookS - 1) * 1000, detail }
  }
  await monitor.report('eu', [retried(900, 170), retried(400, 200)])
  await monitor.evaluate()
  expect((await api.operator('GET', `/v1/monitors/${monitor.id}`)).body.overdue_s).toBe(30)
})
