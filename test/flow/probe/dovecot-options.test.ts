/** Logins, TLS options, folders and rewritten messages on a real Dovecot. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { findTokens, readMessage, tokenBlock } from '../../../common/mail/message.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import type { Contents } from '../../../probe/checks/check.ts'
import { ImapReader } from '../../../probe/checks/mailbox/imap-reader.ts'
import { Pop3Reader } from '../../../probe/checks/mailbox/pop3-reader.ts'
import { runCheck } from '../../../probe/cli/run.ts'
import { createClient } from '../../../probe/inbox/imap-client.ts'
import { isRefusal } from '../../../probe/inbox/oauth.ts'
import { checkAt, loopbackOptions } from '../../support/probe/check-service.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { createDovecot, type Dovecot, hasPop3, whyNoDovecot } from '../../support/servers/dovecot.ts'

const certificate = makeCertificate('localhost')
const ca = certificate?.cert
const login = { user: 'scout', password: 'secret' }

const usual = `auth_mechanisms = plain xoauth2
passdb {
  driver = static
  args = password=Mailscout-2026
}
namespace inbox {
  inbox = yes
  prefix = INBOX.
  separator = .
${['Prüfung', 'R&D', '受信.箱'].map((name) => `  mailbox "${name}" {\n    auto = create\n  }\n`).join('')}}
`
const unusual = 'auth_mechanisms = cram-md5 oauthbearer\n'

describe.skipIf(whyNoDovecot() !== undefined || !hasPop3() || certificate === undefined)('Dovecot', () => {
  let dovecot: Dovecot
  let other: Dovecot
  beforeAll(async () => {
    if (certificate === undefined) return
    dovecot = await createDovecot(certificate, usual)
    other = await createDovecot(certificate, unusual)
    await Promise.all([dovecot.start(), other.start()])
  })
  afterAll(() => Promise.all([dovecot, other].map((server) => server?.[Symbol.asyncDispose]())))
  const portOf = (server: Dovecot, kind: 'imap' | 'pop3') => server[`${kind}Port`]

  // Dovecot checks a token like a password.
  test.each(['imap', 'pop3'] as const)('accepts XOAUTH2, OAUTHBEARER and CRAM-MD5 by %s', async (kind) => {
    const token = { ...login, isToken: true }
    const at = (server: Dovecot) => ({ port: portOf(server, kind), tls: 'starttls', ca })
    const results = await Promise.all([
      checkAt(kind, at(dovecot), token),
      checkAt(kind, at(other), token),
      checkAt(kind, at(other), login),
    ])
    expect(results.map(({ verdict }) => verdict)).toEqual(['ok', 'ok', 'ok'])
  })

  test('accepts CRAM-MD5 for a return mailbox, and rejects a wrong password', async () => {
    const clientWith = (password: string) => {
      const account = {
        host: 'localhost',
        port: other.imapsPort,
        tls: 'implicit' as const,
        ca,
        user: 'scout',
        password,
      }
      const client = createClient(account).on('error', () => {})
      onTestFinished(() => client.close())
      return client
    }
    const client = clientWith('secret')
    await client.connect()
    expect(await client.mailboxOpen('INBOX')).toMatchObject({ path: 'INBOX' })
    expect(await clientWith('guess').connect().catch(isRefusal)).toBe(true)
  })

  test('is trusted with its CA, and by no monitor without it', async () => {
    const at = { port: dovecot.imapsPort, tls: 'implicit' }
    const outcomes = []
    for (const more of [{ ca }, {}, { legacy_tls: true }, { ca: makeCertificate()?.cert }])
      outcomes.push((await checkAt('imap', { ...at, ...more })).outcome)
    expect(outcomes).toEqual(['ok', 'tls', 'tls', 'tls'])
  })

  test('is trusted by mailscout check with the file of its CA', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'mailscout-ca-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    writeFileSync(join(directory, 'ca.pem'), `Our CA\r\n${ca?.replaceAll('\n', '\r\n')}`)
    writeFileSync(join(directory, 'empty'), '')
    const machine = { runtime: systemRuntime, environment: {}, hostname: 'a', promptPassword: async () => '' }
    const check = async (file: string) => {
      const target = `imaps://127.0.0.1:${dovecot.imapsPort}?legacy_tls=yes&ca=${join(directory, file)}`
      return (await runCheck([target], machine)).output
    }
    expect(await check('ca.pem')).toMatch(/trusted +yes/)
    expect(await check('empty')).toMatch(/^UNKNOWN - ca must name a file with certificates/)
    expect(await check('missing')).toMatch(/^UNKNOWN - ca must name a file that can be read/)
  })

  test('opens folders by the names that people type', async () => {
    const open = async (folder: string) =>
      (await checkAt('imap', { port: dovecot.imapPort, folder }, { ...login, user: uuidOf(9) })).outcome
    const names = ['INBOX.Prüfung', 'Prüfung'.normalize('NFD'), 'r&d', 'Pr&APw-fung', '受信/箱', 'Prufung']
    const outcomes = []
    for (const name of names) outcomes.push(await open(name))
    expect(outcomes).toEqual(['ok', 'ok', 'ok', 'ok', 'ok', 'refused'])
  })

  describe.each(['imap', 'pop3'] as const)('read by %s', (protocol) => {
    const token = 'a.b.c~d.e.f'
    const block = tokenBlock(token).join('\r\n')
    const banner = `${'This message came from outside.\r\n'.repeat(400)}`
    const inBase64 = Buffer.from(banner + block).toString('base64')

    /** Logs in as before a test message is sent, and returns the reader that then looks for it. */
    async function mailbox(name: string, older: string[]) {
      const user = `${protocol}-${name}`
      const credentials = { user, password: 'Mailscout-2026' }
      const port = portOf(dovecot, protocol)
      const maildir = join(dovecot.mailDirectory, user)
      let count = 0
      const deliver = (text: string) => writeFileSync(join(maildir, 'new', `${1e9 + count++}.test`), text)
      await checkAt(protocol, { port }, credentials)
      for (const text of older) deliver(text)
      let before: Contents | undefined
      await checkAt(protocol, { port }, credentials, { onContents: (contents) => (before = contents) })
      const read: string[] = []
      const auth = { user, secret: uuidOf(1) }
      const target = { protocol, host: 'localhost', port, tls: 'none', auth } as const
      const reader = new (protocol === 'imap' ? ImapReader : Pop3Reader)(target, {
        ...loopbackOptions(),
        login: credentials,
        before,
        claim(raw) {
          read.push(String(raw))
          return findTokens(readMessage(raw)).includes(token) ? 'wanted' : 'not_ours'
        },
      })
      onTestFinished(() => reader.close())
      const left = () => ['new', 'cur'].flatMap((part) => readdirSync(join(maildir, part))).length
      return { reader, deliver, read, left }
    }

    test('finds a message that resembles the password, without reading other messages', async () => {
      const { reader, deliver, read } = await mailbox('password', [])
      deliver('Subject: Lunch\r\n\r\nAt noon\r\n')
      deliver(`Subject: Mailscout test\r\n\r\n${block}\r\n`)
      expect(await reader.look(5000)).toBeDefined()
      expect(read).toEqual([expect.stringContaining(block)])
    })

    test('finds a rewritten message in a busy mailbox, and reads none from before the test', async () => {
      const { reader, deliver, read, left } = await mailbox('gateway', ['Subject: Old\r\n\r\nPrivate\r\n'])
      expect(await reader.look(5000)).toBeUndefined()
      const resting = reader.rest(protocol === 'imap' ? 60_000 : 0)
      deliver(
        `Subject: [EXT]\r\nContent-Transfer-Encoding: base64\r\n\r\n${inBase64.replace(/.{76}/g, '$&\r\n')}`,
      )
      for (let i = 0; i < 60; i++) deliver('Subject: Lunch\r\n\r\nAt noon\r\n')
      await resting
      expect(await reader.look(5000)).toBeDefined()
      expect([read.join().includes('Private'), left()]).toEqual([false, 61])
    })
  })
})
