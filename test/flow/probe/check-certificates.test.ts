/** `mailscout check` on a server with an RSA and an ECDSA certificate, of which a client sees only one. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { createServer } from 'node:tls'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { runCheck } from '../../../probe/cli/run.ts'
import { CertificateAuthority } from '../../installations/system/lab/certificates.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { testResolver } from '../../support/servers/resolver.ts'

const host = 'mail.acme.test'
const directory = temporaryDirectory()
afterAll(() => directory.remove())
const authority = new CertificateAuthority(directory.path)
const issue = (days: number, isRsa: boolean) => readFileSync(authority.issue(host, { days, isRsa }), 'utf8')
const ecdsa = issue(90, false)
const rsa = issue(90, true)
const expiredRsa = issue(-1, true)

async function check(pems: string[], { user = '', query = '', flags = [] as string[] } = {}) {
  const seen = { connections: 0, passwords: 0 }
  const server = createServer({ key: pems, cert: pems }, (socket) => {
    socket.on('error', () => {}).write('+OK mail\r\n')
    socket.setEncoding('utf8').on('data', (line: string) => {
      if (line.startsWith('PASS')) seen.passwords++
      socket.write(line.startsWith('CAPA') ? '-ERR\r\n' : '+OK 0 0\r\n')
    })
  }).on('connection', () => seen.connections++)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  await using resolver = await testResolver({ [host]: { A: ['127.0.0.1'] } })
  const { port } = server.address() as AddressInfo
  const target = `pop3s://${user}${host}:${port}?ca=${authority.certificateFile}${query}`
  const { output } = await runCheck([target, '--slow=9', '--json', ...flags], {
    runtime,
    environment: { MAILSCOUT_DNS: resolver.address, MAILSCOUT_CHECK_PASSWORD: 'secret' },
    hostname: 'nagios.example',
    promptPassword: async () => undefined,
  })
  return { ...JSON.parse(output), seen }
}

test('an expired RSA certificate behind a valid ECDSA one is critical', async () => {
  expect(await check([ecdsa, expiredRsa])).toMatchObject({
    status: 'CRITICAL',
    summary: expect.stringMatching(/RSA certificate.*expired/),
    services: [{ second_certificate: { key_type: 'RSA', problem: expect.stringContaining('expired') } }],
  })
})

test('without verification, it is a warning', async () => {
  expect(await check([ecdsa, expiredRsa], { query: '&verify_tls=false' })).toMatchObject({
    status: 'WARNING',
    summary: expect.stringContaining('The RSA certificate expired on'),
  })
})

test('two valid certificates are OK, and the password is sent once', async () => {
  expect(await check([ecdsa, rsa], { user: 'ann@' })).toMatchObject({
    status: 'OK',
    seen: { connections: 2, passwords: 1 },
  })
})

test.each([
  ['ECDSA', ecdsa],
  ['RSA', rsa],
])('a server with only an %s certificate is OK', async (_type, pem) => {
  const { status, services } = await check([pem])
  expect(status).toBe('OK')
  expect(services[0].second_certificate).toBeUndefined()
})

test('--one-certificate connects only once', async () => {
  expect(await check([ecdsa, expiredRsa], { flags: ['--one-certificate'] })).toMatchObject({
    status: 'OK',
    seen: { connections: 1 },
  })
})
