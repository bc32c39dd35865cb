/** The login of the e-mail channel. Delivery through Postfix is in test/installations/system/cases/smtp-alerts.ts. */
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { text as readText } from 'node:stream/consumers'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { SMTPServer, type SMTPServerOptions } from 'smtp-server'
import { expect, onTestFinished, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import type { SmtpAccount } from '../../../coordinator/channels/email/account.ts'
import { directNetwork } from '../../../coordinator/channels/http/network.ts'
import { sendTo, standaloneMessage } from '../../../coordinator/channels/kinds.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'

const certificate = makeCertificate()
const password = 'correct horse'

async function account(options: SMTPServerOptions) {
  const trusted = getCACertificates()
  setDefaultCACertificates([certificate?.cert ?? ''])
  onTestFinished(() => setDefaultCACertificates(trusted))
  const seen = { logins: 0, messages: [] as string[] }
  const server = new SMTPServer({
    ...certificate,
    disableReverseLookup: true,
    onAuth(login, _, done) {
      seen.logins += 1
      done(login.password === password ? null : new Error(`${login.password} is wrong`), { user: 'alerts' })
    },
    onData: (stream, _, done) => void readText(stream).then((text) => seen.messages.push(text) && done()),
    ...options,
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close())
  const { port } = server.server.address() as AddressInfo
  const send = (changes: Pick<SmtpAccount, 'tls' | 'password'>, name = 'eu-1') => {
    const smtp = {
      host: '127.0.0.1',
      port,
      user: 'alerts',
      from: 'alerts@scout.example',
      password,
      ...changes,
    }
    const outlets = { gateways: [], smtp, voice: null, network: directNetwork }
    const outgoing = standaloneMessage(
      'page-1',
      { type: 'probe_rejected', warning_id: 'w', name, rejected_by: 3 },
      0,
    )
    return sendTo({ kind: 'email', address: 'ann@example.org' }, outgoing, {
      outlets,
      runtime,
      isCustomers: true,
    })
  }
  return { server, seen, send }
}

const withTls = test.skipIf(certificate === undefined)

withTls.each(['starttls', 'implicit'] as const)(
  'logs in over %s, and a name never becomes a header',
  async (tls) => {
    const { seen, send } = await account({ secure: tls === 'implicit' })
    expect(await send({ tls }, 'eu\r\nBcc: x@evil.example')).toMatchObject({ outcome: 'accepted' })
    expect(seen.messages[0]).toContain('Subject: PROBE REJECTED: eu Bcc: x@evil.example\r\n')
    expect(seen.messages[0]).toContain('Message-ID: <page-1@scout.example>')
  },
)

withTls('a wrong password is retried later, and not quoted', async () => {
  const { send } = await account({})
  const sent = await send({ tls: 'starttls', password: 'stale horse' })
  expect(sent).toMatchObject({ outcome: 'unavailable', said: expect.stringContaining('535 … is wrong') })
})

withTls('the password is not sent to a server without STARTTLS', async () => {
  const { seen, send } = await account({ disabledCommands: ['STARTTLS'], allowInsecureAuth: true })
  expect([(await send({ tls: 'starttls' })).outcome, seen.logins]).toEqual(['unavailable', 0])
})

withTls('a connection that breaks after the message leaves the outcome unknown', async () => {
  const { server, send } = await account({
    onData: (stream) =>
      void readText(stream).then(() => server.connections.forEach((one) => void one.close())),
  })
  expect(await send({ tls: 'starttls' })).toMatchObject({ outcome: 'unknown' })
})
