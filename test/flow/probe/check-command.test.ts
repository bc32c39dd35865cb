/** `mailscout check`, and the network of discovery, against servers on loopback. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { createSecureContext, getCACertificates, setDefaultCACertificates } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import { runSendTest } from '../../../bin/send-test/run.ts'
import { noProxies } from '../../../common/http/proxies.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { freePort } from '../../../demo/free-port.ts'
import { runCheck } from '../../../probe/cli/run.ts'
import { createNetwork } from '../../../probe/discovery/network.ts'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'
import { expired } from '../../support/servers/certificate.ts'
import { createDovecot, whyNoDovecot } from '../../support/servers/dovecot.ts'
import { pop3Server } from '../../support/servers/pop3-server.ts'
import { acceptingScript, scriptServer } from '../../support/servers/smtp-script-server.ts'

/** Every target is an IP address, so no name server is asked. */
const environment = { MAILSCOUT_DNS: `127.0.0.1:${await freePort()}` }

const check = (line: string, { password = '', typed = '' } = {}) =>
  runCheck(['--slow=9', ...line.split(' ')], {
    runtime,
    environment: { ...environment, MAILSCOUT_CHECK_PASSWORD: password },
    hostname: 'nagios.example',
    promptPassword: async () => typed,
  })

test('the command prints a line for Nagios, and exits with its code', async () => {
  const rcpt = { expect: /^RCPT/, say: '550 5.1.1 No such user' }
  await using server = await scriptServer(acceptingScript({ rcpt }))
  const target = `smtp://127.0.0.1:${server.port}?address=ann@acme.example`
  const cli = join(import.meta.dirname, '../../../bin/cli.ts')
  const child = spawn(process.execPath, [cli, 'check', target], { env: { ...process.env, ...environment } })
  const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'exit')])
  expect(output).toMatch(/^CRITICAL - smtp:.*550 5\.1\.1 No such user.* \| time=[\d.]+s;2;10;0\n/)
  expect(output).toMatch(/stages +connect .*, rcpt .* \(failed\)/)
  expect(code).toBe(2)
})

test.skipIf(whyNoDovecot())('logs in to Dovecot only if its certificate is accepted', async () => {
  await using dovecot = await createDovecot(selfSigned('mail.acme.example', runtime))
  await dovecot.start()
  const target = `imap://ann@127.0.0.1:${dovecot.imapPort}`
  const refused = await check(target, dovecot)
  expect(refused).toEqual({ exitCode: 2, output: expect.stringMatching(/self-signed.*verify_tls=false/) })
  expect(refused.output).not.toMatch(/stages.*auth/)
  const { output } = await check(`${target}?verify_tls=false --json`, { typed: dovecot.password })
  expect(JSON.parse(output)).toMatchObject({
    status: 'OK',
    services: [{ kind: 'imap', certificate: { subject: 'mail.acme.example' }, measures: { messages: 0 } }],
  })
})

test.each(['', ' --json'])(
  'prints neither a password nor escape sequences that a server sends%s',
  async (json) => {
    await using server = await pop3Server({ rejection: '-ERR \x1b[2J\x9b1m | bad password hunter2' })
    const target = `pop3://ann@127.0.0.1:${server.port}?tls=none&verify_tls=false`
    const { output, exitCode } = await check(target + json, { password: 'hunter2' })
    expect(exitCode).toBe(2)
    expect(output).toContain('The login was rejected.')
    expect(output.replaceAll('\n', '')).not.toMatch(/hunter|\p{Cc}|\\u001b/u)
    if (json === '') expect(output.split('|')).toHaveLength(2)
  },
)

test.each([
  ['messages.warn=12&messages.fail=13', 1],
  ['messages.fail=12', 2],
  ['messages.warn=13', 0],
])('a mailbox of 12 with %s exits with %i', async (limits, exitCode) => {
  const answers = ['+OK', '+OK', '+OK 12 900'].map((say) => ({ expect: /^/, say }))
  await using server = await scriptServer([{ say: '+OK ready' }, ...answers])
  const target = `pop3://ann@127.0.0.1:${server.port}?tls=none&verify_tls=false&${limits}`
  expect(await check(target, { password: 'secret' })).toEqual({
    exitCode,
    output: expect.stringContaining(' messages=12\n'),
  })
})

test('an expired certificate on an MX is a warning', async () => {
  await using server = await scriptServer([
    { say: '220 mx' },
    { expect: /^EHLO nagios.example$/, say: '250-mx\r\n250 STARTTLS' },
    { expect: /^STARTTLS/, say: '220 go', tls: createSecureContext(expired('mx.example')) },
    { expect: /^EHLO/, say: '250 mx' },
  ])
  const { output } = await check(`smtp://127.0.0.1:${server.port}`)
  expect(output).toMatch(/^WARNING - .*The certificate expired on/)
})

test.each([
  ['nagios.example', '', 'nagios.example'],
  ['nagios1', '', '[127.0.0.1]'],
  ['nagios1', '--helo=out.acme.example', 'out.acme.example'],
  ['nagios1', '--helo=out.acme.example.', 'out.acme.example'],
  ['nagios1', '--helo=192.0.2.7', '[192.0.2.7]'],
  ['nagios1', '--helo=[192.0.2.7]', '[192.0.2.7]'],
])("on %s %s, both commands greet as %s, not with the sender's domain", async (hostname, helo, name) => {
  await using server = await scriptServer(acceptingScript({ rcpt: { expect: /^RCPT/, say: '550 No' } }))
  await using mailbox = await pop3Server()
  const machine = { runtime, environment, hostname, promptPassword: async () => 'secret' }
  const words = (line: string) => `${line} --from me@gmail.com ${helo}`.trim().split(' ')
  const smtp = `smtp://127.0.0.1:${server.port}`
  const pop3 = `pop3://127.0.0.1:${mailbox.port}?tls=none&verify_tls=false`
  await runCheck(words(`${smtp}?address=ann@acme.example`), machine)
  await runSendTest(words(`ann@acme.example --mailbox ${pop3} --via ${smtp}`), machine, () => {})
  const greetings = server.received.filter((line) => line.startsWith('EHLO'))
  expect(greetings).toEqual([`EHLO ${name}`, `EHLO ${name}`])
})

test('distinguishes a closed port from an unresponsive one', async () => {
  expect((await check(`imap://127.0.0.1:${await freePort()}`)).output).toMatch(
    /^CRITICAL.*Connection refused/,
  )
  await using silent = await scriptServer([{ stall: true }])
  const { output } = await check(`imap://127.0.0.1:${silent.port} --timeout 0.3`)
  expect(output).toMatch(/^CRITICAL.*stage banner.*tls=implicit/)
})

test.each([
  ['--jsno', 'Unknown option --jsno'],
  ['--password hunter2', 'MAILSCOUT_CHECK_PASSWORD'],
  ['imap://127.0.0.1:1 --timeout', '--timeout must be'],
  ['smtp://127.0.0.1:1 --helo', '--helo must be'],
  ['smtp://127.0.0.1:1 --helo --json', '--helo needs a value'],
  ['smtp://127.0.0.1:1 --from --json', '--from needs a value'],
  ['one two', 'Give one target'],
  ['imaps://ann@127.0.0.1:1', 'No password'],
])('%s is a usage error', async (line, message) => {
  expect(await check(line)).toEqual({ exitCode: 3, output: expect.stringContaining(message) })
})

test('discovery connects only where the policy allows, and limits what it reads', async () => {
  const certificate = selfSigned('autoconfig.acme.example', runtime)
  const trusted = getCACertificates()
  setDefaultCACertificates([certificate.cert])
  let connections = 0
  const server = createServer(certificate, (_, response) => response.end('x'.repeat(200_000)))
  server.on('connection', () => connections++)
  onTestFinished(() => {
    setDefaultCACertificates(trusted)
    server.close()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const none = async () => []
  const allowing = (...networks: string[]) =>
    createNetwork({
      runtime,
      resolver: { resolveMx: none, resolveSrv: none, resolve6: none, resolve4: async () => ['127.0.0.1'] },
      policy: createAddressPolicy(networks),
      proxies: noProxies,
      sender: 'rt@probe.example',
      deadlineMs: 5000,
      signal: new AbortController().signal,
    })
  const url = new URL(`https://autoconfig.acme.example:${port}/`)
  await expect(allowing().get(url)).rejects.toMatchObject({ code: 'TARGET_FORBIDDEN' })
  const target = { host: url.hostname, port, tls: 'implicit' } as const
  expect(await allowing().check({ kind: 'imap', target })).toMatchObject({ outcome: 'not_run' })
  expect(connections).toBe(0)
  expect((await allowing('127.0.0.1').get(url))?.body).toHaveLength(64 * 1024)
})
