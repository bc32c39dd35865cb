/** The hourly check of a service's addresses and certificate types, over real sockets. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { createServer, type TlsOptions } from 'node:tls'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import type { MailResolver } from '../../../common/smtp/mx.ts'
import { sortRecords } from '../../../probe/link/batch.ts'
import { createRouteCheck } from '../../../probe/runner/find-routes.ts'
import { createRunner } from '../../../probe/runner/runner.ts'
import { CertificateAuthority } from '../../installations/system/lab/certificates.ts'
import { loopbackProbe } from '../../support/probe/loopback-probe.ts'
import { testPlan, uuidOf } from '../../support/probe/plans.ts'
import { noPassword, temporaryDirectory } from '../../support/probe/probe-parts.ts'

const host = 'mail.acme.test'
const directory = temporaryDirectory()
afterAll(() => directory.remove())
const authority = new CertificateAuthority(directory.path)
const issue = (days: number, isRsa: boolean) => readFileSync(authority.issue(host, { days, isRsa }), 'utf8')
const ecdsa = issue(30, false)
const expiredEcdsa = issue(-1, false)
const shortRsa = issue(2, true)
const expiredRsa = issue(-1, true)

const protocols = {
  smtp: { greeting: '220 mail', answer: () => '250 mail' },
  imap: {
    greeting: '* OK [CAPABILITY IMAP4rev1] mail',
    answer: (line: string) => `${line.split(' ')[0]} OK`,
  },
  pop3: { greeting: '+OK mail', answer: () => '-ERR' },
}

type World = {
  kind?: keyof typeof protocols
  pems?: string[]
  tls?: TlsOptions
  /** Besides 127.0.0.1, which alone has a server. */
  addresses?: string[]
  hasIpv6?: boolean
}

async function start({ kind = 'imap', pems = [ecdsa], tls, addresses = [], hasIpv6 = true }: World) {
  const seen = { commands: '', connections: 0 }
  const server = createServer({ key: pems, cert: pems, ...tls }, (socket) => {
    socket.on('error', () => {}).write(`${protocols[kind].greeting}\r\n`)
    socket.setEncoding('utf8').on('data', (line: string) => {
      seen.commands += line
      socket.write(`${protocols[kind].answer(line)}\r\n`)
    })
  }).on('connection', () => seen.connections++)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const resolver: MailResolver = {
    resolveMx: async () => [],
    resolve4: async () => ['127.0.0.1', ...addresses.filter((one) => !one.includes(':'))],
    resolve6: async () => addresses.filter((one) => one.includes(':')),
  }
  const probe = loopbackProbe()
  const policy = createAddressPolicy(['127.0.0.0/8', '::1'])
  const tester = await probe.start({
    config: { dnsServers: ['127.0.0.1:1'], ntpServers: [], allowTargets: [] },
    assignments: {
      current: () => ({ assignments: [], references: [], validUntilMs: Number.MAX_SAFE_INTEGER }),
      onChange: () => () => {},
    },
    runner: createRunner({ ...probe, resolver, policy, passwordOf: noPassword }),
    findRoutes: createRouteCheck({ ...probe, resolver, hasWayTo: async (one) => hasIpv6 || one !== '::1' }),
  })
  const target = {
    host,
    port: (server.address() as AddressInfo).port,
    tls: 'implicit' as const,
    ca: readFileSync(authority.certificateFile, 'utf8'),
    auth: { user: 'scout', secret: uuidOf(1) },
  }
  async function check(monitor_id = uuidOf(1)) {
    const count = probe.spooled().length + (addresses.includes('::1') ? 2 : 1)
    tester.startJob({ id: uuidOf(count), cause: 'routes', plan: { ...testPlan(), monitor_id, kind, target } })
    await expect.poll(probe.spooled).toHaveLength(count)
    const { routes = [] } = sortRecords(probe.spooled()).body
    return Object.fromEntries(routes.map((one) => [one.route.family, one]))
  }
  return { check, seen }
}

test.each(['smtp', 'imap', 'pop3'] as const)(
  '%s: dead IPv6 and an expired RSA certificate are found without a login',
  async (kind) => {
    const { check, seen } = await start({ kind, pems: [ecdsa, expiredRsa], addresses: ['::1'] })
    expect(await check()).toMatchObject({
      ipv4: { outcome: 'tls', detail: { reason: expect.stringMatching(/RSA certificate.*expired/) } },
      ipv6: { outcome: 'unreachable', detail: { address: '::1' } },
    })
    expect(seen.commands).not.toMatch(/AUTH|LOGIN|USER/)
  },
)

test.each([
  ['ECDSA', [shortRsa, expiredEcdsa], 'ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES128-GCM-SHA256'],
  ['RSA', [ecdsa, expiredRsa], 'ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256'],
])(
  'with TLS 1.2, an expired %s certificate is found behind the preferred one',
  async (type, pems, ciphers) => {
    const { check } = await start({ pems, tls: { maxVersion: 'TLSv1.2', ciphers } })
    expect((await check()).ipv4?.detail.reason).toMatch(new RegExp(`${type} certificate.*expired`))
  },
)

test('the certificate that expires first is reported', async () => {
  const { check } = await start({ pems: [ecdsa, shortRsa] })
  expect((await check()).ipv4).toMatchObject({ outcome: 'ok', detail: { key_type: 'RSA' } })
})

test('a dead address is found beside one that works', async () => {
  const { check } = await start({ addresses: ['127.0.0.2'] })
  expect((await check()).ipv4).toMatchObject({ outcome: 'unreachable', detail: { address: '127.0.0.2' } })
})

test('a probe without IPv6 does not judge it', async () => {
  const { check } = await start({ addresses: ['::1'], hasIpv6: false })
  expect(await check()).toMatchObject({ ipv4: { outcome: 'ok' }, ipv6: { outcome: 'not_run' } })
})

test('a server with one certificate passes, and sees at most two failed handshakes', async () => {
  const { check, seen } = await start({})
  for (let checks = 0; checks < 5; checks++) expect((await check()).ipv4?.outcome).toBe('ok')
  expect(seen.connections).toBe(5 + 2)
})

test('monitors of one server share the sessions', async () => {
  const { check, seen } = await start({ pems: [ecdsa, expiredRsa] })
  for (const monitor of [1, 2, 3]) expect((await check(uuidOf(monitor))).ipv4?.outcome).toBe('tls')
  expect(seen.connections).toBe(2)
})
