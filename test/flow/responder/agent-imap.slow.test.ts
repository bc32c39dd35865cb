/** The mailbox agent on a real Dovecot, whose files show what was touched. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { globSync, mkdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { createServer } from 'node:tls'
import { SMTPServer } from 'smtp-server'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { asReturned, letters, lookAlikes, testAgent, testMailOf } from '../../support/responder/agent.ts'
import { returnAddress, target } from '../../support/responder/mails.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import {
  createDovecot,
  type Dovecot,
  whyNoDovecot,
  withTokensAndJunk,
} from '../../support/servers/dovecot.ts'
import { type TokenEndpoint, tokenEndpoint } from '../../support/servers/token-endpoint.ts'

const certificate = makeCertificate('localhost')
const obstacle = whyNoDovecot() ?? (certificate === undefined ? 'there is no openssl command' : undefined)
if (obstacle !== undefined) console.warn(`skipped, mailbox agent on a real Dovecot: ${obstacle}`)

describe.skipIf(obstacle !== undefined)('the agent by IMAP', () => {
  let directory: ReturnType<typeof temporaryDirectory>
  let dovecot: Dovecot
  let provider: TokenEndpoint
  const sent: { mail: string; login: unknown; from: unknown; to: unknown }[] = []
  const smtp = new SMTPServer({
    ...certificate,
    disableReverseLookup: true,
    authMethods: ['PLAIN', 'XOAUTH2'],
    async onAuth({ method, username, password, accessToken }, _, done) {
      const isGood = password === 'secret' || (await fetch(provider.checkUrl + accessToken)).ok
      done(isGood ? null : new Error('refused'), { user: `${method} ${username}` })
    },
    async onData(stream, { user, envelope: { mailFrom, rcptTo } }, done) {
      const mail = await new Response(stream).text()
      sent.push({ mail, login: user, from: mailFrom ? mailFrom.address : '', to: rcptTo[0]?.address })
      // As Gmail and Exchange Online do.
      put([mail], { folder: '.Sent' })
      done()
    },
  })

  const start = async (more = '', tokens = provider) => {
    if (certificate === undefined) return
    await dovecot?.[Symbol.asyncDispose]()
    dovecot = await createDovecot(certificate, withTokensAndJunk(tokens.checkUrl, directory.path) + more)
    await dovecot.start()
  }
  beforeAll(async () => {
    directory = temporaryDirectory()
    writeFileSync(join(directory.path, 'ca.pem'), certificate?.cert ?? '')
    provider = await tokenEndpoint('google', target)
    await once(smtp.listen(0, '127.0.0.1'), 'listening')
  })
  afterEach(() => {
    sent.length = 0
    rmSync(join(directory.path, 'state'), { recursive: true, force: true })
  })
  afterAll(async () => {
    await dovecot?.[Symbol.asyncDispose]()
    await provider.close()
    smtp.close()
    directory.remove()
  })

  const receivedS = Math.floor(Date.now() / 1000) - 7
  let count = 0
  function put(mails: readonly string[], { folder = '', marks = '' } = {}): void {
    const home = join(dovecot.mailDirectory, target)
    for (const part of ['cur', 'new', 'tmp']) mkdirSync(join(home, folder, part), { recursive: true })
    for (const mail of mails) {
      const file = join(home, folder, `cur/${1_000_000 + count++}.test:2,${marks}`)
      writeFileSync(file, mail)
      utimesSync(file, receivedS, receivedS)
    }
    execFileSync('chown', ['-R', String(statSync(dovecot.mailDirectory).uid), join(home, folder)])
  }
  /** A Maildir file name includes the message's flags. */
  const files = () =>
    globSync('*/{,.*/}{cur,new}/*', { cwd: dovecot.mailDirectory })
      .sort()
      .map((name) => `${name} ${readFileSync(join(dovecot.mailDirectory, name), 'latin1')}`)

  const agentWith = (settings: object) =>
    testAgent(
      {
        imap: { host: '127.0.0.1', port: dovecot.imapsPort, tls: 'implicit' },
        smtp: { host: `127.0.0.1:${(smtp.server.address() as AddressInfo).port}` },
        ca_file: join(directory.path, 'ca.pem'),
        ...settings,
      },
      systemRuntime,
      join(directory.path, 'state'),
    )
  const password = 'secret'

  test('logs in by OAuth2, and leaves 10,000 other messages unchanged bit for bit', async () => {
    await start()
    put([...letters(10_000), ...lookAlikes])
    put(letters(1), { marks: 'T' })
    put(lookAlikes, { folder: '.Sent' })
    const before = files()
    expect(before).toHaveLength(10_009)
    put([testMailOf(1)])
    put([testMailOf(2)], { folder: '.Quarantine' })
    const { agent } = agentWith({
      oauth: { token_url: provider.tokenUrl, client_id: 'app', client_secret: 'let+me/in~' },
    })
    expect([await agent.poll(), await agent.poll()]).toEqual([0, 0])
    expect(sent).toMatchObject(Array(2).fill({ login: `XOAUTH2 ${target}`, from: target, to: returnAddress }))
    expect(sent.map(({ mail }) => asReturned(mail))).toMatchObject(
      [1, 2].map((n) => ({ token: { tid: uuidOf(n) }, stampMs: receivedS * 1000 })),
    )
    expect(files()).toEqual(before)
  })

  test('logs in at Gmail as a service account, and leaves nothing in the trash', async () => {
    await start('\nimap_capability = +X-GM-EXT-1')
    put([testMailOf(1)])
    for (const folder of ['.Sent', '.Trash']) put([], { folder })
    const { agent } = agentWith({ service_account: provider.serviceAccount() })
    await agent.poll()
    await agent.poll()
    expect(sent).toMatchObject([{ login: `XOAUTH2 ${target}` }])
    expect(files()).toEqual([])
  })

  test('logs in by password after STARTTLS, and again when the server was restarted', async () => {
    await start()
    const { agent } = agentWith({ password, imap: { host: `127.0.0.1:${dovecot.imapPort}` } })
    await agent.poll()
    await dovecot.stop()
    put([testMailOf(1)])
    await dovecot.start()
    await agent.poll()
    expect(sent).toMatchObject([{ login: `PLAIN ${target}` }])
  })

  test('logs in by a refresh token, and keeps its replacement across a restart', async () => {
    const microsoft = await tokenEndpoint('microsoft', target)
    onTestFinished(() => microsoft.close())
    await start('', microsoft)
    mkdirSync(join(directory.path, 'state'))
    const client = { token_url: microsoft.tokenUrl, client_id: 'app', client_secret: 'let+me/in~' }
    const oauth = { ...client, tenant: 'acme.example', refresh_token: 'given' }
    for (const _ of [1, 2]) expect(await agentWith({ oauth }).agent.poll()).toBe(0)
    expect(microsoft.asked.map(({ refresh_token }) => refresh_token)).toEqual(['given', 'refresh-1'])
  })

  test('reaches a server with old TLS only with legacy_tls, and accepts its CA on one line', async () => {
    await start()
    const old = createServer({
      ...certificate,
      minVersion: 'TLSv1',
      maxVersion: 'TLSv1',
      ciphers: 'DEFAULT:@SECLEVEL=0',
    })
    onTestFinished(() => void old.close())
    old.on('secureConnection', (socket) =>
      pipeline(socket, connect(dovecot.imapPort, '127.0.0.1'), socket, () => {}),
    )
    await once(old.listen(0, '127.0.0.1'), 'listening')
    const imap = { host: '127.0.0.1', port: (old.address() as AddressInfo).port, tls: 'implicit' }
    const settings = { password, imap, ca_file: undefined, ca: certificate?.cert.replaceAll('\n', ' ') }
    put([testMailOf(1)])
    await expect(agentWith(settings).agent.poll()).rejects.toThrow(/legacy_tls/)
    await agentWith({ ...settings, legacy_tls: 'true' }).agent.poll()
    expect(sent).toHaveLength(1)
  })

  test('only flags its message if the server cannot expunge a single message', async () => {
    await start('\nimap_capability = IMAP4rev1')
    put(letters(1), { marks: 'T' })
    put([testMailOf(1)])
    const { agent, submitted } = agentWith({ password, smtp: undefined })
    await agent.poll()
    expect(submitted).toMatchObject([{ from: '', to: returnAddress }])
    expect(files()).toEqual(Array(2).fill(expect.stringContaining(':2,T ')))
  })

  test('answers from the inbox although another folder cannot be opened', async () => {
    await start('\nmail_plugins = acl\nplugin {\nacl = vfile\n}')
    put([testMailOf(1)])
    put([], { folder: '.Sent' })
    writeFileSync(join(dovecot.mailDirectory, target, '.Sent/dovecot-acl'), 'owner l\n')
    await agentWith({ password }).agent.poll()
    expect(sent).toHaveLength(1)
  })

  test('backs off after a wrong password, and sends none to an untrusted server', async () => {
    await start()
    await expect(agentWith({ password: 'wrong' }).agent.poll()).rejects.toMatchObject({
      restMs: 180_000,
      message: expect.stringMatching(/cannot log in at 127.0.0.1 .*AUTHENTICATIONFAILED/),
    })
    await expect(agentWith({ password, ca_file: undefined }).agent.poll()).rejects.toThrow(/certificate/)
  })
})
