import { chmodSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { ImapParser } from '../../../common/imap/reply.ts'
import { uidsIn } from '../../../common/imap/search.ts'
import { loadAccounts, readAccounts } from '../../../responder/agent/accounts.ts'
import { foldersIn } from '../../../responder/agent/imap-folders.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'

const mailbox = { address: 'scout@acme.example', imap: { host: 'mail.acme.example' }, password: ' hünter2 ' }
const read = (changes: object) => readAccounts({ mailboxes: [{ ...mailbox, ...changes }] })

function load(bytes: string | Buffer, mode = 0o600) {
  const directory = temporaryDirectory()
  onTestFinished(() => directory.remove())
  const path = join(directory.path, 'agent.json')
  writeFileSync(path, bytes)
  chmodSync(path, mode)
  return loadAccounts(path)
}

describe('agent.json', () => {
  const text = JSON.stringify({ mailboxes: [mailbox] })

  test('is read as people type and save it, but a password is left unchanged', () => {
    const typed = {
      address: ' Scout <Scout@ACME.example>',
      imap: { host: 'imaps://Mail.acme.example./', port: '993' },
    }
    expect(read(typed)).toEqual(read({}))
    expect(load(Buffer.from(`\ufeff${text}\r\n`, 'utf16le'))).toEqual(read({}))
    expect(read({})).toMatchObject([{ user: mailbox.address, secret: ' hünter2 ', pollMs: 15_000 }])
  })

  test.each([
    ['imap', {}, 993, 'implicit'],
    ['imap', { port: 143 }, 143, 'starttls'],
    ['imap', { tls: 'STARTTLS' }, 143, 'starttls'],
    ['smtp', {}, 587, 'starttls'],
    ['smtp', { port: 465 }, 465, 'implicit'],
    ['smtp', { tls: 'implicit' }, 465, 'implicit'],
  ])('%s with %j means port %i and %s', (protocol, given, port, tls) => {
    expect(read({ [protocol]: { host: 'a.example', ...given } })).toMatchObject([
      { [protocol]: { port, tls } },
    ])
  })

  test.each([
    [{ password: '' }, 'mailboxes[0].password: must be filled in'],
    [{ password: 'a\r\nb LOGOUT' }, 'password: must be one line'],
    [{ pasword: 'x' }, 'pasword: unknown setting'],
    [{ imap: 'a.example' }, '1 error(s):\n  mailboxes[0].imap: must be an object'],
    [{ imap: { host: 'a.example', verify_tls: 'maybe' } }, 'imap.verify_tls: must be true or false'],
    [{ oauth: { token_url: 'http://localhost@a.example/' } }, 'token_url: must begin with https://'],
    [{ service_account: {} }, "private_key: must be the complete contents of Google's key file"],
    [{ ca_file: import.meta.filename }, 'ca_file: must be a certificate file'],
    [{ ca: 'a.pem' }, 'ca: must be one or more certificates in PEM'],
    [{ legacy_tls: 'maybe' }, 'legacy_tls: must be true or false'],
    [{ password: undefined, oauth: { tenant: 't', client_id: 'a' } }, 'client_secret: must be filled in'],
    [{ poll_s: 0 }, 'poll_s: must be from 1 to 300'],
  ])('%j is refused', (changes, text) => expect(() => read(changes)).toThrow(text))

  test.each([
    ['outlook.office365.com', { tenant: 'acme.example', client_secret: 's' }, '/acme.example/', /365.com/],
    ['outlook.office365.com', { tenant: 'acme.example', refresh_token: 'r' }, '/acme.example/', /offline/],
    ['imap.gmail.com', { refresh_token: 'r', scope: 'own' }, 'oauth2.googleapis.com', /^own$/],
  ])('OAuth at %s with %j has its preset', (host, oauth, url, scope) => {
    expect(read({ imap: { host }, password: undefined, oauth: { client_id: 'a', ...oauth } })).toMatchObject([
      { secret: { tokenUrl: expect.stringContaining(url), scope: expect.stringMatching(scope) } },
    ])
  })

  test('is refused with a duplicate address, or if others can read it', () => {
    expect(() => readAccounts({ mailboxes: [mailbox, mailbox] })).toThrow('an address twice')
    expect(() => load(text, 0o640)).toThrow('chmod 600')
  })

  test.each([
    [
      '{"password": hunter2}',
      /is not JSON: line 1, column 14: unexpected character; text needs double quotes$/,
    ],
    [
      Buffer.from('{"password": "hunter2ü"}', 'latin1'),
      /is not UTF-8 \(see line 1, column 22\): save it as UTF-8$/,
    ],
  ])('is not quoted if it cannot be parsed', (bytes, text) => expect(() => load(bytes)).toThrow(text))
})

const data = (...lines: string[]) =>
  new ImapParser(false).push(Buffer.from(`${lines.map((line) => `* ${line}\r\n`).join('')}a OK\r\n`))[0]
    ?.data ?? []

test.each([
  [['LIST () "/" Spam', 'LIST (\\HasNoChildren \\Junk) "/" "[Gmail]/Spam"'], '[Gmail]/Spam,Spam'],
  [['LIST () "/" INBOX.Tests', 'LIST () "/" "Junk Drawer"'], 'INBOX.Tests'],
  [['LIST () "/" "Courrier ind&AOk-sirable"'], 'Courrier ind&AOk-sirable'],
  [['LIST (\\Marked) "/" "Junk E-Mail"'], 'Junk E-Mail'],
  [['LIST () "." INBOX.spam'], 'INBOX.spam'],
  [['LIST (\\Junk) NIL {8}\r\n"M&APw-"'], '"M&APw-"'],
  [['LIST (\\Noselect) "/" Junk', 'LIST () "/" Projects/Junk'], ''],
])('among %j it also reads %s', (lines, names) =>
  expect(
    foldersIn(data(...lines), 'scout+tests@acme.example')
      .map(({ name }) => name)
      .join(),
  ).toBe(names),
)

test.each([
  ['SEARCH', []],
  ['SEARCH 9 4 10', [10, 9, 4]],
  ['ESEARCH (TAG "a") UID', []],
  ['ESEARCH (TAG "a") UID ALL 4:6,9', [9, 6, 5, 4]],
])('%s finds %j', (line, uids) => expect(uidsIn(data(line))).toEqual(uids))
