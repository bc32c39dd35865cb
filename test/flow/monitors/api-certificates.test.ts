/** Warnings about certificates and full mailboxes, as the API shows them on a monitor. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import type { LimitExcess, ResultDetail } from '../../../common/wire/results.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())

const service = {
  kind: 'imap' as const,
  target: { host: 'mail.acme.example', port: 993, tls: 'implicit' as const },
}
const watch = () => WatchedMonitor.create(api, { settings: service })
async function shown(monitor: WatchedMonitor) {
  await monitor.reviewWarnings()
  return (await api.operator('GET', `/v1/monitors/${monitor.id}`)).body
}

const server = { mx: 'mail.acme.example', address: '192.0.2.7' }
const withCertificate = (leftDays: number, problem?: string): ResultDetail => ({
  ...server,
  certificate: {
    subject: 'mail.acme.example',
    issuer: 'R11',
    valid_from: Date.now() + (leftDays - 90) * dayMs,
    valid_until: Date.now() + leftDays * dayMs,
    ...(problem === undefined ? {} : { problem }),
  },
})

test('an expiring certificate is one warning for all regions, until it is renewed', async () => {
  const monitor = await watch()
  await monitor.report('eu', [{ outcome: 'ok', agoS: 100, detail: withCertificate(2.5) }])
  await monitor.report('us', [{ outcome: 'slow', agoS: 90, detail: withCertificate(2.5) }])
  await monitor.evaluate()
  expect(await shown(monitor)).toMatchObject({
    decision: 'up',
    notices: [{ kind: 'certificate_expires', urgency: 'high', text: expect.stringContaining('in 2 days') }],
    certificates: [{ host: 'mail.acme.example', port: 993, issuer: 'R11', problem: null }],
  })
  expect([await monitor.incidents(), await monitor.pages()]).toEqual([[], []])
  await monitor.report('eu', [{ outcome: 'ok', agoS: 80, detail: withCertificate(89) }])
  await monitor.report('us', [{ outcome: 'ok', agoS: 70, detail: withCertificate(89) }])
  expect(await shown(monitor)).toMatchObject({ notices: [], certificates: [{ host: 'mail.acme.example' }] })
})

test('a certificate that fails the test causes no warning', async () => {
  const monitor = await watch()
  const detail = withCertificate(-1, 'expired on 20 Dec 2026')
  await monitor.report('eu', [{ outcome: 'tls', agoS: 100, detail }])
  expect(await shown(monitor)).toMatchObject({
    notices: [],
    certificates: [{ problem: 'expired on 20 Dec 2026' }],
  })
})

test('a filling mailbox causes a warning, based on the newest test that could read it', async () => {
  const monitor = await watch()
  const full = (value: number): LimitExcess => ({ what: 'quota_percent', value, limit: 80, level: 'warn' })
  await monitor.report('eu', [{ outcome: 'ok', agoS: 100, detail: { ...server, findings: [full(81)] } }])
  await monitor.report('us', [{ outcome: 'ok', agoS: 90, detail: { ...server, findings: [full(83)] } }])
  await monitor.report('ap', [{ outcome: 'unreachable', agoS: 50, detail: server }])
  expect((await shown(monitor)).notices).toMatchObject([
    { kind: 'near_limit', region: 'us', text: 'the mailbox is 83 % full (warning threshold: 80 %)' },
  ])
  await monitor.report('eu', [{ outcome: 'ok', agoS: 40, detail: server }])
  expect((await shown(monitor)).notices).toEqual([])
})

test("a mailbox check warns of its mailbox's certificate, once if other servers present it too", async () => {
  const mailbox = { ...service.target, protocol: 'imap', auth: { user: 'scout', secret: newId() } } as const
  const settings = { kind: 'mailbox', target: { address: 'scout@acme.example', mailbox } } as const
  const monitor = await WatchedMonitor.create(api, { settings })
  const { certificate = expect.fail() } = withCertificate(2.5)
  const other_certificates = [993, 587].map((port) => ({ host: 'mail.acme.example', port, certificate }))
  const detail = { ...withCertificate(60), port: 993, other_certificates }
  await monitor.report('eu', [{ outcome: 'ok', agoS: 100, detail }])
  const { notices, certificates, open_warnings } = await shown(monitor)
  expect(open_warnings).toBe(1)
  expect(notices[0].text).toMatch(/^the certificate of mail\.acme\.example on port 993 expires .* in 2 days/)
  expect(certificates).toMatchObject([{ port: 25 }, { port: 993 }, { port: 587 }])

  await monitor.report('eu', [{ outcome: 'auth', agoS: 50, detail: { ...server, certificate, port: 993 } }])
  expect((await shown(monitor)).certificates).toMatchObject([{ port: 993 }])
})
