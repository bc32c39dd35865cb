/** The shell responder for hosts without Node, checked against the test vectors of the Node responder. */
import { spawnSync } from 'node:child_process'
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeEach, describe, expect, test } from 'vitest'
import { answersPerHourMax } from '../../../responder/decide.ts'
import { asReturned } from '../../support/responder/agent.ts'
import { BuiltResponder } from '../../support/responder/built-responder.ts'
import {
  makeKeys,
  makeTestMail,
  makeToken,
  nowMs,
  nowS,
  probeId,
  relayed,
  returnAddress,
  root,
  target,
  tid,
} from '../../support/responder/mails.ts'
import { mutatedMails } from '../../support/responder/mutated-mails.ts'
import { ownSenders, refusedTokens } from '../../support/responder/responder-vectors.ts'
import { variant } from '../../support/variant.ts'

const script = join(import.meta.dirname, '../../../responder/responder.sh')
const hasOpenSsl3 = /^OpenSSL [3-9]/.test(String(spawnSync('openssl', ['version']).stdout))
const site = new BuiltResponder()
const testMail = makeTestMail()

const tool = (name: string, text: string) =>
  writeFileSync(site.at(`bin/${name}`), `#!/bin/sh\n${text}\n`, { mode: 0o755 })
const configure = (changes = {}, encoding?: BufferEncoding) =>
  site.configure({ sendmail: site.at('bin/sendmail'), ...changes }, encoding)
const setClock = (atS: number, nanos: string) =>
  tool('date', `echo ${atS} ${new Date(atS * 1000).toISOString().slice(0, 19)} .${nanos} a date`)

function pipe(mail: string, environment = {}) {
  const sent = site.at('sent')
  rmSync(sent, { force: true })
  const { status, output, error } = spawnSync('sh', [script], {
    input: Buffer.from(mail, 'latin1'),
    env: {
      PATH: `${site.at('bin')}:${process.env.PATH}`,
      MAILSCOUT_RESPONDER_CONFIG: site.at('responder.json'),
      ...environment,
    },
  })
  expect(error).toBeUndefined()
  const [envelope = '', ...lines] = existsSync(sent) ? readFileSync(sent, 'latin1').split('\n') : []
  return { status, said: output.join(''), envelope, answer: lines.join('\r\n') }
}
const silent = { status: 0, said: '', envelope: '', answer: '' }
const answered = { status: 0, said: '', envelope: `-i -f <> -- ${returnAddress}` }
function expectIgnored(reason: string, ...asked: Parameters<typeof pipe>): void {
  expect(pipe(...asked)).toEqual(silent)
  expect(site.journal().at(-1)).toMatchObject({ msg: 'ignored', reason })
}

afterAll(() => site.remove())
beforeEach(() => {
  rmSync(site.at('bin'), { recursive: true, force: true })
  mkdirSync(site.at('bin'))
  tool('sendmail', `{ echo "$*"; cat; } >${site.at('sent')}`)
  configure()
})

test('an administrator can read it: 300 lines at most', () => {
  expect(readFileSync(script, 'utf8').trimEnd().split('\n').length).toBeLessThanOrEqual(300)
})

describe.skipIf(!hasOpenSsl3)('the shell responder', () => {
  test.each(Object.entries(relayed).filter(([how]) => !how.includes('attachment')))(
    'answers a test message, and never its own reply: %s',
    (_, relay) => {
      const { answer, ...rest } = pipe(relay(testMail))
      expect(rest).toEqual(answered)
      expect(asReturned(answer)).toMatchObject({ kind: 'returned', token: { tid }, responderVersion: 'sh' })
      expect(pipe(relay(answer))).toEqual(silent)
    },
  )

  test.each(refusedTokens)('ignores a token %s', (_, changes, reason) =>
    expectIgnored(reason, makeTestMail(makeToken(changes))),
  )

  test.each([
    ['null_sender', 'Return-Path: <>\r\n', {}],
    ['null_sender', '', { SENDER: '' }],
    ['null_sender', '', { SENDER: 'MAILER-DAEMON' }],
    ['auto_replied', 'Auto-Submitted:\r\n Auto-Replied\r\n', {}],
    ['report', 'Content-Type: multipart/report\r\n', {}],
    ['too_many_hops', 'Received: by a\r\n'.repeat(26), {}],
  ])('stops a loop: %s', (reason, above, environment) => expectIgnored(reason, above + testMail, environment))

  test('sends from an envelope sender, whose own mail it ignores', () => {
    configure({ envelope_from: 'bounces@customer.example' })
    expect(pipe(testMail).envelope).toContain('-f bounces@customer.example')
    for (const SENDER of ownSenders) expectIgnored('own_answer', testMail, { SENDER })
  })

  test('reads settings as Windows saves them, with several keys and without addresses', () => {
    configure(
      { root_keys: [makeKeys().x, root.x], return_domains: [' Probe.Example.'], addresses: [] },
      'utf16le',
    )
    expect(pipe(testMail)).toMatchObject(answered)
  })

  test('finds the address in a long list, even if the message does not show it', () => {
    const others = Array.from({ length: 1200 }, (_, at) => `scout@customer-${at}.example`)
    for (const [listed, shown] of [
      [` ${target}`, target],
      [target.toUpperCase(), target],
      [target, 'other@inside.example'],
    ]) {
      configure({ addresses: [...others, listed] })
      expect(pipe(makeTestMail(makeToken(), shown))).toMatchObject(answered)
      expect(site.journal().at(-1)).toMatchObject({ msg: 'answered', recipient: target })
    }
    configure({ addresses: others })
    expectIgnored('other_recipient', testMail)
  })

  test('answers a local part at any domain, up to the limit that is set', () => {
    setClock(nowS, 'N')
    configure({ addresses: undefined, local_parts: ['probe'] })
    expectIgnored('other_recipient', testMail)
    configure({ addresses: [], local_parts: ['Scout'], replies_per_hour: 1 })
    expect(pipe(testMail)).toMatchObject(answered)
    expectIgnored('over_budget', testMail)
  })

  test('keeps the first timestamp, and flags a wrong clock', () => {
    setClock(nowS, '123456789')
    expect(asReturned(pipe(testMail).answer)).toMatchObject({ stampMs: nowMs, clockSuspect: false })
    const laterS = nowS + 2 * 86_400
    setClock(laterS, 'N')
    expect(asReturned(pipe(testMail).answer)).toMatchObject({
      stampMs: laterS * 1000,
      firstStampMs: nowMs,
      clockSuspect: true,
    })
  })

  test('stays within the hourly budget', () => {
    setClock(nowS, 'N')
    pipe(testMail)
    for (const counter of globSync(site.at(`state/sh/*/*.${probeId}.*`)))
      writeFileSync(counter, '.'.repeat(answersPerHourMax - 1))
    expect(pipe(testMail)).toMatchObject(answered)
    expectIgnored('over_budget', testMail)
  })

  test('never interprets message content as shell code', () => {
    const subject = `$(touch ${site.at('ran')}) \`id\` %s \\n *`
    expect(pipe(`Subject: ${subject}\r\n${testMail}`).answer).toContain(`Subject: ${subject} @`)
    expect(existsSync(site.at('ran'))).toBe(false)
  })

  test.each([
    ['rejected the reply: queue full', () => tool('sendmail', 'echo queue full; exit 69')],
    ['OpenSSL 3 or later is needed', () => tool('openssl', 'echo unknown option -rawin; exit 1')],
    ['cannot create a temporary directory', () => tool('mktemp', 'exit 1')],
    ['has no setting submit', () => configure({ submit: { host: '127.0.0.1' } })],
    ['has no setting adresses', () => configure({ adresses: ['a@b.example'] })],
    ['at least two labels', () => configure({ return_domains: ['example'] })],
    ['needs JSON', () => writeFileSync(site.at('responder.json'), '{')],
  ])('defers a test message, and no other: %s', (text, spoil) => {
    spoil()
    expect(pipe(testMail)).toEqual({
      ...silent,
      status: 75,
      said: expect.stringMatching(`^4.3.0 mailscout-responder: .*${text}`),
    })
    expect(pipe(`Subject: a long letter\n\n${`${'Hello! '.repeat(10)}\n`.repeat(5000)}`)).toEqual(silent)
  })

  variant('answers mutated messages only if they still have their genuine token', () => {
    for (const { mail, token } of mutatedMails(1, 60)) {
      const { answer, ...rest } = pipe(mail)
      expect(rest).toEqual(answer === '' ? { ...answered, envelope: '' } : answered)
      if (answer !== '') expect(answer.replace(/\s/g, '')).toContain(token ?? 'nothing')
    }
  })
})
