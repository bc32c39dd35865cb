/**
 * The program for an IMail alias: each form of its command line, run as a process and replying over real
 * SMTP.
 */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { readReturnedMail } from '../../../common/mail/inbound-mail.ts'
import { BuiltResponder } from '../../support/responder/built-responder.ts'
import { makeKeys, makeTestMail, makeToken, probe, root, tid } from '../../support/responder/mails.ts'
import { acceptingScript, type ScriptServer, scriptServer } from '../../support/servers/smtp-script-server.ts'

const responder = new BuiltResponder()
const spool = responder.at('IMail Server/spool')
const file = `${spool}/a1b2.tmp`
beforeAll(() => responder.build())
afterAll(() => responder.remove())
beforeEach(() => {
  rmSync(spool, { recursive: true, force: true })
  mkdirSync(spool, { recursive: true })
  writeFileSync(file, makeTestMail())
  responder.configure()
})

const run = (...text: string[]) => responder.start(['imail', ...text]).ended
const done = { status: 0, stderr: '' }
const answerIn = ({ received }: ScriptServer) =>
  readReturnedMail(received.find((line) => line.includes('X-Mailscout-Stamp')) ?? '', {
    rootKeysX: [root.x],
    probeX: probe.x,
  })

test.each<[string, (port: number) => string[], string]>([
  ['the mail server', (port) => [`127.0.0.1:${port}`, file], ''],
  [
    'the mail server and the sender',
    (port) => [`127.0.0.1:${port}`, 'bounces@customer.example', file],
    'bounces@customer.example',
  ],
  ['a path in pieces', (port) => [`127.0.0.1:${port}`, ...file.split(' ')], ''],
  ['quotes that came along', (port) => [`"127.0.0.1:${port}"`, `"${file}"`], ''],
])('with %s before the file, the message is answered and its file removed', async (_, text, sender) => {
  await using server = await scriptServer(acceptingScript())
  expect(await run(...text(server.port))).toEqual(done)
  expect(answerIn(server)).toMatchObject({ kind: 'returned', token: { tid } })
  expect(server.received).toContainEqual(expect.stringContaining(`MAIL FROM:<${sender}>`))
  expect(existsSync(file)).toBe(false)
})

test('with only the file, the reply goes where the configuration says, even if that is UTF-16', async () => {
  await using server = await scriptServer(acceptingScript())
  responder.configure({ submit: { host: '127.0.0.1', port: server.port } }, 'utf16le')
  expect(await run(file)).toEqual(done)
  expect(answerIn(server)).toMatchObject({ kind: 'returned' })
})

test('a sender that would route bounces to the test address is not used, and the journal says why', async () => {
  await using server = await scriptServer(acceptingScript())
  expect(await run(`127.0.0.1:${server.port}`, 'scout@customer.example', file)).toEqual(done)
  expect(server.received).toContainEqual(expect.stringContaining('MAIL FROM:<>'))
  expect(responder.journal()).toMatchObject([
    { msg: expect.stringContaining('must not be a test address') },
    { msg: 'answered' },
  ])
})

test('a briefly unavailable mail server gets the reply when it is back', async () => {
  await using server = await scriptServer([{ close: 'reset' }], [{ close: 'reset' }], acceptingScript())
  expect(await run(`127.0.0.1:${server.port}`, file)).toEqual(done)
  expect(answerIn(server)).toMatchObject({ kind: 'returned' })
  expect(responder.journal().map(({ msg }) => msg)).toEqual(['not sent', 'not sent', 'answered'])
})

test.each<[string, () => string]>([
  ['a letter', () => 'From: a@b.example\r\nSubject: hello\r\n\r\nHello!\r\n'],
  ['a forged test', () => makeTestMail(makeToken({ rootKey: makeKeys() }))],
])('%s gets no reply, and its file stays', async (_, mail) => {
  writeFileSync(file, mail())
  await using server = await scriptServer(acceptingScript())
  expect(await run(`127.0.0.1:${server.port}`, file)).toEqual(done)
  expect(server.connections()).toBe(0)
  expect(existsSync(file)).toBe(true)
})

test.each<[string, string[], string]>([
  ['no such file', ['127.0.0.1', `${spool}/gone.tmp`], 'ENOENT'],
  ['a folder', ['127.0.0.1', spool], 'is not a file'],
  ['no words at all', [], 'Usage in the alias: imail'],
  ['too many words', ['127.0.0.1', 'a@b.example', 'more', file], 'Usage in the alias: imail'],
  ['a mail server that is none', ['mx:25:25', file], 'must be HOST:PORT'],
])('%s is logged in the journal, because IMail ignores the output', async (_, text, why) => {
  expect(await run(...text)).toMatchObject({ status: 75, stderr: expect.stringContaining(why) })
  expect(responder.journal()).toMatchObject([{ msg: 'given up', error: expect.stringContaining(why) }])
})
