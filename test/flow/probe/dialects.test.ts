/** Fake servers with unusual login, encryption or IMAP behavior. */
import { ImapFlow } from 'imapflow'
import { describe, expect, test } from 'vitest'
import { base64, bearerResponse, xoauth2Response } from '../../../common/dialogue/credentials.ts'
import { deleteMessages } from '../../../common/imapflow/delete.ts'
import { ImapReader } from '../../../probe/checks/mailbox/imap-reader.ts'
import { checkAt, loopbackOptions } from '../../support/probe/check-service.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { type Dialect, imapDialectServer } from '../../support/servers/imap-dialect-server.ts'
import { type Step, scriptServer } from '../../support/servers/smtp-script-server.ts'

const login = { user: 'scout', password: 'secret' }
const token = { user: 'scout', password: `eyJ0eXAi.${'x'.repeat(3000)}`, isToken: true }
const exactly = (text: string) => new RegExp(`^${text.replace(/[^\w ]/g, '\\$&')}$`)
/** The greeting, then alternating client commands and server responses. */
const script = (greeting: string, ...lines: string[]): Step[] => [
  { say: greeting },
  ...lines.flatMap((line, at) => (at % 2 === 0 ? { expect: exactly(line), say: lines[at + 1] ?? '' } : [])),
]
const smtp = (offers: string, ...lines: string[]) =>
  script('220 mx', 'EHLO eu.probe.example', `250-mx\r\n250 AUTH ${offers}`, ...lines)
const imap = (offers: string, ...lines: string[]) =>
  script(`* OK [CAPABILITY IMAP4rev1 ${offers}] .`, ...lines, 'a2 EXAMINE "INBOX"', 'a2 OK')
const pop3 = (...lines: string[]) =>
  script('+OK <1896.697170952@dbc.mtview.ca.us>', ...lines, 'STAT', '+OK 0 0')

describe('a login', () => {
  // The examples of RFC 2195 and RFC 1939.
  const tim = { user: 'tim', password: 'tanstaaftanstaaf' }
  const challenge = base64('<1896.697170952@postoffice.reston.mci.net>')
  const digest = base64('tim b913a602c7eda7a495b4e6e7334d3890')
  const shared = { user: 'corp\\ann\\sales', password: 'secret' }
  const noUser = ['USER tim', '-ERR not here', 'CAPA']

  test.each<[string, 'smtp' | 'imap' | 'pop3', typeof login, Step[]]>([
    ['CRAM-MD5', 'smtp', tim, smtp('NTLM CRAM-MD5', 'AUTH CRAM-MD5', `334 ${challenge}`, digest, '235 in')],
    [
      'CRAM-MD5',
      'pop3',
      tim,
      pop3(...noUser, '+OK\r\nSASL CRAM-MD5\r\n.', 'AUTH CRAM-MD5', `+ ${challenge}`, digest, '+OK'),
    ],
    [
      'APOP',
      'pop3',
      { user: 'mrose', password: 'tanstaaf' },
      pop3(
        'USER mrose',
        '-ERR use APOP',
        'CAPA',
        '-ERR',
        'APOP mrose c4c9334bac560ecc979e58001b3e22fb',
        '+OK',
      ),
    ],
    [
      'LOGIN for a shared mailbox',
      'imap',
      shared,
      imap('AUTH=PLAIN', 'a1 LOGIN "corp\\\\ann\\\\sales" "secret"', 'a1 OK'),
    ],
    [
      'LOGIN for a shared mailbox',
      'smtp',
      shared,
      smtp('PLAIN LOGIN', 'AUTH LOGIN', '334 ', base64(shared.user), '334 ', base64('secret'), '235 in'),
    ],
    [
      'a literal for a password outside ASCII',
      'imap',
      { user: 'scout', password: 'Grüße' },
      imap('', 'a1 LOGIN "scout" {7}', '+ go', Buffer.from('Grüße').toString('latin1'), 'a1 OK'),
    ],
    [
      'a token on a line of its own',
      'pop3',
      token,
      pop3('AUTH XOAUTH2', '+ ', xoauth2Response(token), '+OK'),
    ],
    [
      'a password that resembles what the server offers',
      'smtp',
      { user: 'a', password: 'Plain-2026' },
      smtp('PLAIN', `AUTH PLAIN ${base64('\0a\0Plain-2026')}`, '235 in'),
    ],
  ])('works with %s: %s', async (_, kind, credentials, steps) => {
    await using server = await scriptServer(steps)
    expect((await checkAt(kind, { port: server.port }, credentials)).verdict).toBe('ok')
  })

  test('ends a refused OAUTHBEARER properly, and does not report the token', async () => {
    const steps: Step[] = []
    await using server = await scriptServer(steps)
    const sent = bearerResponse(token, { host: 'localhost', port: server.port })
    steps.push(...smtp('OAUTHBEARER', 'AUTH OAUTHBEARER', '334 ', sent, '334 e30=', 'AQ=='))
    Object.assign(steps.at(-1) ?? {}, { say: `535 5.7.8 ${sent.slice(0, 200)}` })
    const { outcome, detail } = await checkAt('smtp', { port: server.port }, token)
    expect([outcome, detail.server_words]).toEqual(['auth', '535 5.7.8 …'])
  })

  test('suggests OAuth if the server allows nothing else, and sends no token to a server without it', async () => {
    await using modern = await scriptServer(imap('AUTH=XOAUTH2 LOGINDISABLED'))
    expect((await checkAt('imap', { port: modern.port }, login)).verdict).toMatch(/^refused .*Use OAuth/)
    await using old = await scriptServer(smtp('PLAIN', 'AUTH XOAUTH2', '535 5.7.8 Invalid mechanism'))
    expect((await checkAt('smtp', { port: old.port }, token)).verdict).toMatch(/^refused .*needs XOAUTH2/)
  })
})

describe('an IMAP check', () => {
  const hasId = (heard: readonly string[]) => heard.some((command) => command.startsWith('ID '))
  const sinceLogin = (heard: readonly string[]) => heard.slice(heard.findIndex((one) => /^LOGIN/.test(one)))
  const when = (pattern: RegExp, response: string) => (command: string) =>
    pattern.test(command) ? response : undefined

  test.each<[string, Dialect]>([
    [
      'wants ID before the login',
      {
        capabilities: 'ID',
        instead: (command, heard) => (/^LOGIN/.test(command) && !hasId(heard) ? 'TAG NO who?' : undefined),
      },
    ],
    [
      'wants ID after the login, and offers it only then',
      {
        greeting: '* OK [CAPABILITY IMAP4rev1] ready',
        capabilities: 'ID',
        instead: (command, heard) =>
          /^EXAMINE/.test(command) && !hasId(sinceLogin(heard)) ? 'TAG NO Unsafe Login' : undefined,
      },
    ],
    ['offers ID and rejects it', { capabilities: 'ID', instead: when(/^ID/, 'TAG BAD what?') }],
    ['greets with PREAUTH', { greeting: '* PREAUTH in', instead: when(/^LOGIN/, 'TAG BAD already in') }],
    ['has no CAPABILITY', { instead: when(/^CAPABILITY/, 'TAG BAD what?') }],
    ['offers PLAIN and rejects it', { capabilities: 'AUTH=PLAIN', instead: when(/^AUTH/, 'TAG NO no') }],
    ['pads its responses with NUL', { padding: '\0\0' }],
    ['sends empty lines', { padding: '\r\n' }],
    ['offers QUOTA and rejects it', { capabilities: 'QUOTA', instead: when(/^GETQUOTA/, 'TAG NO none') }],
  ])('passes with a server that %s', async (_, dialect) => {
    const server = await imapDialectServer(dialect)
    server.deliver('Subject: one\r\n\r\n')
    const { verdict, measures } = await checkAt('imap', { port: server.port, quota_percent: {} }, login)
    expect([verdict, measures]).toEqual(['ok', { messages: 1 }])
  })

  test('sends GETQUOTA if GETQUOTAROOT returns no quota', async () => {
    const { port } = await imapDialectServer({
      capabilities: 'QUOTA',
      instead: (command) =>
        ({
          'GETQUOTAROOT "INBOX"': '* QUOTAROOT INBOX "User quota"\r\nTAG OK',
          'GETQUOTA "User quota"': '* QUOTA "User quota" (STORAGE 1 4)\r\nTAG OK',
        })[command],
    })
    expect((await checkAt('imap', { port, quota_percent: {} }, login)).measures?.quota_percent).toBe(25)
  })

  test.each([
    ['Server Unavailable. 15', /^deferred /],
    ['TAG BAD Request is throttled. Suggested Backoff Time: 9 milliseconds', /^deferred /],
    ['TAG BAD User is authenticated but not connected.', /^refused .*no access to this mailbox/],
  ])('understands Exchange: %s', async (response, verdict) => {
    const { port } = await imapDialectServer({ instead: when(/^EXAMINE/, response) })
    expect((await checkAt('imap', { port }, login)).verdict).toMatch(verdict)
  })

  test('does not let PREAUTH bypass STARTTLS', async () => {
    const { port } = await imapDialectServer({ greeting: '* PREAUTH in', capabilities: 'STARTTLS' })
    expect((await checkAt('imap', { port, tls: 'starttls' }, login)).outcome).toBe('tls')
  })
})

describe('deleting our message', () => {
  const gmail = { capabilities: 'UIDPLUS MOVE X-GM-EXT-1' }
  const look = async (port: number) => {
    const auth = { user: 'scout', secret: uuidOf(1) }
    const reader = new ImapReader(
      { host: 'localhost', port, tls: 'none', auth },
      { ...loopbackOptions(), login, claim: (raw) => (String(raw).includes('ours') ? 'wanted' : 'not_ours') },
    )
    return await reader.look(5000).finally(() => reader.close())
  }

  test('leaves nothing of it in a monitored mailbox at Gmail, even behind a large message', async () => {
    const server = await imapDialectServer(gmail)
    server.deliver(`Subject: large\r\n\r\n${'x'.repeat(2_000_000)}`)
    server.deliver('Subject: ours\r\n\r\n')
    expect(await look(server.port)).toBeDefined()
    expect(server.folders()).toEqual(['INBOX'])
  })

  test('leaves nothing of it in a return mailbox at Gmail', async () => {
    const { port, deliver, folders } = await imapDialectServer(gmail)
    for (const subject of ['theirs', 'ours']) deliver(`Subject: ${subject}\r\n\r\n`)
    const client = new ImapFlow({ host: '127.0.0.1', port, auth: { user: 'a', pass: 'b' }, logger: false })
    await client.connect()
    await client.mailboxOpen('INBOX')
    await deleteMessages(client, [2])
    expect([folders(), client.mailbox]).toMatchObject([['INBOX'], { path: 'INBOX' }])
    client.close()
  })

  test('only flags it if an expunge would remove other messages too', async () => {
    const server = await imapDialectServer()
    server.deliver('Subject: ours\r\n\r\n')
    expect(await look(server.port)).toBeDefined()
    expect(server.heard.filter((command) => /STORE|EXPUNGE/.test(command))).toEqual([
      'UID STORE 1 +FLAGS.SILENT (\\Deleted)',
    ])
  })
})

test('a greeting that has begun is awaited, even when it is time to try the next address', async () => {
  // Two addresses get a second each. On this clock, a second is 50 ms.
  const real = loopbackOptions().runtime
  const runtime = { ...real, setTimer: (ms: number, then: () => void) => real.setTimer(ms / 20, then) }
  await using server = await scriptServer([{ say: '220-mx' }, { stall: true }])
  const resolver = { ...loopbackOptions().resolver, resolve4: async () => ['127.0.0.1', '127.0.0.2'] }
  const options = { runtime, resolver, deadlineMs: 6000 }
  const { verdict, attempts } = await checkAt(
    'smtp',
    { host: 'mx.example', port: server.port },
    undefined,
    options,
  )
  expect([verdict, attempts.length]).toEqual([expect.stringMatching(/timeout is too short.* after 6 s/), 1])
})
