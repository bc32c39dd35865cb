import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { loadResponderConfig, parseResponderConfig } from '../../../responder/config.ts'
import { deliveryOf } from '../../../responder/pipe-answer.ts'
import { root } from '../../support/responder/mails.ts'

const good = { root_keys: [root.x], return_domains: ['Probe.example'] }
const parse = (changes: object) => parseResponderConfig(JSON.stringify({ ...good, ...changes }))

describe('responder.json', () => {
  test('needs keys and domains only', () => {
    expect(parse({})).toEqual({
      rootKeysX: [root.x],
      localParts: [],
      repliesPerHour: 30_000,
      returnDomains: ['probe.example'],
      addresses: [],
      from: undefined,
      submission: { kind: 'sendmail', paths: ['/usr/sbin/sendmail', '/usr/lib/sendmail'] },
      stateDir: undefined,
      dns: [],
    })
  })

  test.each<[object, object]>([
    [{ sendmail: '/opt/bin/sendmail' }, { kind: 'sendmail', paths: ['/opt/bin/sendmail'] }],
    [{ submit: 'mx' }, { kind: 'mx' }],
    [{ submit: { host: '127.0.0.1' } }, { kind: 'host', host: '127.0.0.1', port: 25, tls: 'opportunistic' }],
    [
      { submit: { host: 'relay.example', port: 587, tls: 'required' } },
      { kind: 'host', host: 'relay.example', port: 587, tls: 'required' },
    ],
    [
      { submit: { routes: { 'Probe.example': '127.0.0.1:2525' } } },
      { kind: 'routes', routes: new Map([['probe.example', { host: '127.0.0.1', port: 2525 }]]) },
    ],
  ])('%j', (changes, submission) => {
    expect(parse(changes).submission).toEqual(submission)
  })

  test('accepts names and addresses as people write them', () => {
    const typed = {
      return_domains: [' Probe.example. '],
      addresses: ['Scout <scout@Customer.example>'],
      from: 'mailto:scout@Customer.example',
      envelope_from: 'Bounces <bounces@Customer.example>',
      submit: { host: 'smtp://Relay.example.:587' },
    }
    expect(parse(typed)).toMatchObject({
      returnDomains: ['probe.example'],
      addresses: ['scout@customer.example'],
      from: 'scout@customer.example',
      envelopeFrom: 'bounces@customer.example',
      submission: { kind: 'host', host: 'relay.example', port: 587 },
    })
  })

  test.each<[string, { envelope_from: string } & Record<string, unknown>]>([
    ['in the domain of the test address', { envelope_from: 'bounces@acme.example' }],
    ['above it', { envelope_from: 'bounces@acme.example', addresses: ['scout@mail.acme.example'] }],
    ['below it', { envelope_from: 'scout@bounces.acme.example' }],
    ['in the domain of "from"', { envelope_from: 'bounces@acme.test', from: 'scout@acme.test' }],
  ])('accepts an envelope sender %s', (_, changes) => {
    const { envelopeFrom } = parse({ addresses: ['scout@acme.example'], ...changes })
    expect(envelopeFrom).toBe(changes.envelope_from)
  })

  test.each<[string, string, object]>([
    ['scout@acme.example', 'must not be a test address: bounces of replies go to it', {}],
    ['Scout+bounces@acme.example', 'must not be a test address', {}],
    ['bounces@elsewhere.example', 'must be in your own domain, like bounces@acme.example', {}],
    ['bounces@notacme.example', 'must be in your own domain', {}],
    ['bounces@example', 'must be in your own domain', {}],
    ['rt@eu.probe.example', 'must be in your own domain', { addresses: ['scout@probe.example'] }],
    ['bounces@acme.example', 'requires "addresses"', { addresses: undefined }],
    ['<>', 'must be a mail address', {}],
  ])('refuses the envelope sender %s: it %s', (envelope_from, words, changes) => {
    expect(() => parse({ addresses: ['scout@acme.example'], envelope_from, ...changes })).toThrow(
      `has 1 error(s):\n  envelope_from: ${words}`,
    )
  })

  test.each<[object, string]>([
    [{ submit: { host: 'relay.example:587', port: 25 } }, 'submit.host'],
    [{ root_keys: [] }, 'root_keys'],
    [{ root_keys: ['short'] }, 'root_keys'],
    [{ root_keys: root.x }, 'root_keys'],
    [{ return_domains: ['example'] }, 'return_domains'],
    [{ return_domains: ['*.probe.example'] }, 'return_domains'],
    [{ addresses: ['nobody'] }, 'addresses'],
    [{ from: 'a@b.example\r\nBcc: x@y.example' }, 'from'],
    [{ adresses: ['scout@customer.example'] }, 'adresses'],
    [{ sendmail: 'sendmail' }, 'sendmail'],
    [{ sendmail: '/usr/sbin/sendmail', submit: 'mx' }, 'submit, sendmail'],
    [{ submit: 'smtp' }, 'submit'],
    [{ submit: { host: 'a b' } }, 'submit.host'],
    [{ submit: { host: 'a', port: 0 } }, 'submit.port'],
    [{ submit: { host: 'a', tls: 'maybe' } }, 'submit.tls'],
    [{ submit: { host: 'a', user: 'x' } }, 'submit.user'],
    [{ submit: { routes: {} } }, 'submit.routes'],
    [{ submit: { routes: { 'a.example': 'x:99999' } } }, 'submit.routes'],
    [{ state_dir: 'relative' }, 'state_dir'],
    [{ dns: ['dns.example'] }, 'dns'],
  ])('%j is refused by name', (changes, name) => {
    expect(() => parse(changes)).toThrow(
      expect.objectContaining({ code: 'CONFIG_INVALID', message: expect.stringContaining(`\n  ${name}`) }),
    )
  })

  describe('in a file', () => {
    const load = (bytes: Uint8Array) => {
      const folder = mkdtempSync(join(tmpdir(), 'mailscout-responder-'))
      onTestFinished(() => rmSync(folder, { recursive: true }))
      const path = join(folder, 'responder.json')
      writeFileSync(path, bytes)
      return loadResponderConfig(path)
    }
    const typed = JSON.stringify({ ...good, addresses: ['scout@zürich.example'] }, null, 2)
    const lines = typed.replaceAll('\n', '\r\n')

    test.each<[string, Uint8Array]>([
      ['UTF-8', Buffer.from(typed)],
      ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${typed}`)],
      ['lines that end with CRLF', Buffer.from(lines)],
      ['all that the editor of Windows adds', Buffer.from(`\ufeff${lines}\r\n`)],
      ['UTF-16, as PowerShell redirects it', Buffer.from(`\ufeff${lines}\r\n`, 'utf16le')],
      ['UTF-16 without a mark', Buffer.from(typed, 'utf16le')],
      ['UTF-16, big-endian', Buffer.from(`\ufeff${typed}`, 'utf16le').swap16()],
    ])('%s is read', (_, bytes) => {
      expect(load(bytes).addresses).toEqual(['scout@xn--zrich-kva.example'])
    })

    test.each<[string, Uint8Array, RegExp]>([
      [
        'an older encoding',
        Buffer.from(typed, 'latin1'),
        /responder\.json is not UTF-8 \(see line \d+, column \d+\): save it as UTF-8$/,
      ],
      ['half of a file in UTF-16', Buffer.from(typed, 'utf16le').subarray(0, 9), /is not UTF-16LE .*save it/],
      ['another format', Buffer.from('root_keys: []'), /responder\.json is not JSON: /],
      ['nothing', Buffer.alloc(0), /responder\.json is not JSON: /],
    ])('%s is refused with a clear message', (_, bytes, words) => {
      expect(() => load(bytes)).toThrow(
        expect.objectContaining({ code: 'CONFIG_INVALID', message: expect.stringMatching(words) }),
      )
    })
  })

  test('reports all errors at once', () => {
    expect(() => parse({ root_keys: [], from: 'x', dns: 'y' })).toThrow(
      /3 error\(s\):\n {2}root_keys.*\n {2}from.*\n {2}dns/,
    )
  })

  test.each(['', '{', '[]', 'null', '"x"'])('%j is refused', (text) => {
    expect(() => parseResponderConfig(text)).toThrow(expect.objectContaining({ code: 'CONFIG_INVALID' }))
  })
})

describe('the delivery details are read from', () => {
  test.each<[string, Record<string, string>, object]>([
    [
      'Postfix',
      { SENDER: 'a@b.example', RECIPIENT: 'u@c.example', ORIGINAL_RECIPIENT: 'alias@c.example' },
      { sender: 'a@b.example', recipients: ['alias@c.example', 'u@c.example'] },
    ],
    [
      'Exim',
      { SENDER: 'a@b.example', LOCAL_PART: 'u', DOMAIN: 'c.example' },
      { sender: 'a@b.example', recipients: ['u@c.example'] },
    ],
    [
      'Exim, null sender',
      { SENDER: '', LOCAL_PART: 'u', DOMAIN: 'c.example' },
      { sender: '', recipients: ['u@c.example'] },
    ],
    ['sendmail, which says nothing', {}, { recipients: [] }],
  ])('%s', (_, environment, delivery) => {
    expect(deliveryOf(environment)).toEqual(delivery)
  })
})
