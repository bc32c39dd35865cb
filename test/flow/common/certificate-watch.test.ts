/** The certificates of Mailscout's own accounts are read over real sockets. */

import { createSecureContext } from 'node:tls'
import { expect, test } from 'vitest'
import { CertificateWatch } from '../../../common/certificate-watch.ts'
import { hourMs, minuteMs } from '../../../common/durations.ts'
import { createResolver } from '../../../common/smtp/mx.ts'
import { watchAccountCertificates } from '../../../coordinator/flow/operations/account-certificates.ts'
import type { ProbeConfig } from '../../../probe/config.ts'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'
import { accountServersOf } from '../../../probe/mail/certificates.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { type Step, scriptServer } from '../../support/servers/smtp-script-server.ts'

const { signal } = new AbortController()
const presenting = (name: string) => createSecureContext(selfSigned(name, new FakeRuntime()))
const smtp = (name: string): Step[] => [
  { tls: presenting(name) },
  { say: '220 ready' },
  { expect: /^EHLO/, say: '250-ready\r\n250 AUTH PLAIN' },
]
const imap: Step[] = [
  { say: '* OK [CAPABILITY IMAP4rev1 STARTTLS] ready' },
  { expect: /^a1 STARTTLS/, say: 'a1 OK', tls: presenting('imap.example') },
  { expect: /^a2 CAPABILITY/, say: '* CAPABILITY IMAP4rev1\r\na2 OK' },
]

function watchOf(account: Partial<Pick<ProbeConfig, 'inbox' | 'relay'>>) {
  const runtime = new FakeRuntime()
  const servers = accountServersOf({ dnsServers: [], inbox: undefined, relay: undefined, ...account })
  const watch = new CertificateWatch(runtime, () => servers)
  return async (afterHours: number) => {
    runtime.advance(afterHours * hourMs)
    await watch.readDue(signal)
    return watch.seen().map(({ certificate }) => certificate?.subject ?? null)
  }
}
const login = { user: 'scout', password: 'secret' }
const relayAt = (port: number) => ({ host: '127.0.0.1', port, tls: 'implicit', perHour: 9, login }) as const

test('each server is read without a login, and again to see a renewal', async () => {
  await using relay = await scriptServer(smtp('old.example'), [{ close: 'reset' }], smtp('new.example'))
  await using mailbox = await scriptServer(imap)
  const read = watchOf({
    inbox: {
      kind: 'imap',
      host: '127.0.0.1',
      port: mailbox.port,
      tls: 'starttls',
      mailbox: 'INBOX',
      ...login,
    },
    relay: relayAt(relay.port),
  })
  expect(await read(0)).toEqual(['imap.example', 'old.example'])
  await read(5)
  expect(relay.connections()).toBe(1)
  expect(await read(1)).toEqual(['imap.example', 'old.example'])
  expect(await read(0.25)).toEqual(['imap.example', 'new.example'])
  expect([...relay.received, ...mailbox.received].join()).not.toMatch(/AUTH|LOGIN/)
})

test('a server is left alone if it is not verified, or if its address is not allowed', async () => {
  await using relay = await scriptServer(smtp('relay.example'))
  expect(await watchOf({ relay: { ...relayAt(relay.port), verify_tls: false } })(0)).toEqual([])
  const guard = { resolver: createResolver([]), admit: () => ({ allowed: false, reason: 'private' }) }
  expect(await watchOf({ relay: { ...relayAt(relay.port), guard } })(0)).toEqual([null])
  expect(relay.connections()).toBe(0)
})

test('the coordinator reads that of the account for alert e-mails, a minute after its start', async () => {
  await using server = await scriptServer(smtp('alerts.example'))
  const runtime = new FakeRuntime()
  const account = { host: '127.0.0.1', port: server.port, tls: 'implicit', from: 'a@example.org' } as const
  const watch = watchAccountCertificates(testSettings({ smtp: account }), runtime)
  expect(watch.seen()).toMatchObject([{ account: 'alerts', certificate: null }])
  runtime.advance(minuteMs)
  await server.closed
  await watch.stop()
  expect(watch.seen()).toMatchObject([{ certificate: { subject: 'alerts.example' } }])
})

test('that of an SMS gateway with its own URL is read without a request', async () => {
  await using server = await scriptServer([{ tls: presenting('kannel.example') }])
  const runtime = new FakeRuntime()
  const urls = [`https://127.0.0.1:${server.port}`, 'http://127.0.0.1:13013']
  const gatewaySettings = urls.map((url, index) => ({ kind: 'kannel' as const, name: `own-${index}`, url }))
  const watch = watchAccountCertificates(testSettings({ gatewaySettings }), runtime)
  runtime.advance(minuteMs)
  await expect
    .poll(watch.seen)
    .toMatchObject([{ account: 'gateway', certificate: { subject: 'kannel.example' } }])
  await watch.stop()
  expect(server.received.join('')).toBe('')
})
