/** The monitor metrics that a customer's own Prometheus scrapes. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { dayMs } from '../../../../common/durations.ts'
import { startTestApi, type TestApi } from '../../../support/coordinator/api.ts'
import { WatchedMonitor } from '../../../support/samples/watched-monitor.ts'

let api: TestApi
let monitor: WatchedMonitor
beforeAll(async () => {
  api = await startTestApi()
  const name = 'Mail "north"\\south'
  monitor = await WatchedMonitor.create(api, {
    settings: { name, kind: 'imap', target: { host: 'mail.acme.example', port: 993, tls: 'implicit' } },
  })
})
afterAll(() => api?.stop())

const metrics = async (query = '') => {
  const { body, status, headers } = await api.operator('GET', `/v1/metrics${query}`)
  expect([status, headers['content-type']]).toEqual([200, expect.stringMatching(/^text\/plain; version=/)])
  return body as string
}
/** The value of the one line with these labels. */
const numberIn = (text: string, name: string, ...labels: string[]): number => {
  const lines = text
    .split('\n')
    .filter((line) => line.startsWith(`${name}{`) && labels.every((label) => line.includes(label)))
  expect(lines, name).toHaveLength(1)
  return Number(lines[0]?.split(' ').at(-1))
}

test("show each monitor's status by region, and when its certificate expires", async () => {
  const certificate = (leftDays: number) => ({
    subject: 'mail.acme.example',
    issuer: 'R11',
    valid_from: 0,
    valid_until: Date.now() + leftDays * dayMs,
  })
  const seen = (leftDays: number, address: string) => ({
    mx: 'mail.acme.example',
    address,
    certificate: certificate(leftDays),
  })
  await monitor.report('eu', [
    { outcome: 'ok', agoS: 100, tookS: 2, rtt_ms: 1500, detail: seen(12.5, '192.0.2.1') },
  ])
  await monitor.report('us', [
    { outcome: 'ok', agoS: 90, tookS: 0, rtt_ms: 40 },
    { outcome: 'unreachable', agoS: 50, rtt_ms: null, detail: seen(80, '192.0.2.2') },
  ])
  const text = await metrics(`?customer_id=${monitor.customerId}`)
  const id = `monitor_id="${monitor.id}"`
  const eu = 'region="eu"'
  const us = 'region="us"'
  expect(text).toContain(String.raw`monitor="Mail \"north\"\\south"`)
  expect(numberIn(text, 'mailscout_monitor_decision', id, 'decision="up"')).toBe(1)
  expect(numberIn(text, 'mailscout_monitor_decision', id, 'decision="down"')).toBe(0)
  expect(numberIn(text, 'mailscout_monitor_open_incidents', id)).toBe(0)
  expect(numberIn(text, 'mailscout_monitor_test_seconds', id, eu)).toBe(1.5)
  expect(text).not.toMatch(/mailscout_monitor_test_seconds\{.*region="us"/)
  const passed = (region: string) =>
    numberIn(text, 'mailscout_monitor_last_pass_timestamp_seconds', id, region)
  expect(passed(eu)).toBeCloseTo(monitor.startMs / 1000 - 98, 0)
  expect(passed(us)).toBeCloseTo(monitor.startMs / 1000 - 90, 0)
  const days = numberIn(
    text,
    'mailscout_monitor_certificate_days_left',
    'host="mail.acme.example",port="993"',
  )
  expect(days).toBeCloseTo(12.5, 1)
})

test("a customer's key sees its own monitors, and so does a read-only key", async () => {
  const other = await api.customer('Other')
  await other.ask('POST', '/v1/monitors', {
    name: 'Theirs',
    kind: 'roundtrip',
    target: { address: 'scout@other.example' },
  })
  const { body: made } = await other.ask('POST', '/v1/api-keys', { scope: 'read' })
  for (const ask of [other.ask, api.as(made.key ?? other.key)]) {
    const { body } = await ask('GET', '/v1/metrics')
    expect(body).toContain('customer="Other",monitor="Theirs"')
    expect(body).not.toContain(monitor.id)
  }
  expect((await other.ask('GET', `/v1/metrics?customer_id=${monitor.customerId}`)).status).toBe(403)
  expect((await api.as('')('GET', '/v1/metrics')).status).toBe(401)
  const all = await metrics()
  expect(all).toContain(monitor.id)
  expect(all).toContain('monitor="Theirs"')
})
