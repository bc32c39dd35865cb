/**
 * Reports and replies as broken programs produce them. Any damaged message is parsed quickly and without
 * throwing, and a message that only quotes ours never counts as its reply.
 */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { readReturnedMail } from '../../../common/mail/inbound-mail.ts'
import { buildReturnedMail } from '../../../common/mail/returned-mail.ts'
import { verifyToken } from '../../../common/mail/token.ts'
import { rawBytesMax } from '../../../probe/inbox/inbox.ts'
import { makeTestMail, makeToken, nowMs, probe, root, target, tid } from '../../support/responder/mails.ts'

const read = (raw: string) =>
  readReturnedMail(Buffer.from(raw, 'latin1'), { rootKeysX: [root.x], probeX: probe.x })

const part = (type: string, text: string) => `--r\r\nContent-Type: ${type}\r\n\r\n${text}\r\n`
const fields = `Final-Recipient: rfc822; ${target}\r\nAction: failed\r\nStatus: 5.1.1`
const reports = [
  [
    'From: MAILER-DAEMON@mx.customer.example\r\nContent-Type: multipart/report; boundary=r\r\n\r\n',
    part('text/plain', 'It could not be delivered.'),
    part('message/delivery-status', fields),
    part('message/rfc822', makeTestMail()),
  ],
  [
    'From: Postmaster <postmaster@customer.example>\r\nContent-Type: text/plain\r\n\r\n',
    `<${target}>: 550 5.1.1 nobody of that name\r\n\r\n`,
    makeTestMail(),
  ],
  [
    'From: help@customer.example\r\nSubject: Your mail\r\nContent-Type: multipart/mixed; boundary=r\r\n\r\n',
    part('text/plain', 'Nobody of that name.'),
    part('message/rfc822', makeTestMail()),
  ],
].map((pieces) => pieces.join(''))

const returned = buildReturnedMail({
  verified: verifyToken(makeToken(), [root.x]),
  originalSubject: 'Mailscout test 0123456789ab',
  receivedLines: ['from probe.example by mx.customer.example; Mon, 23 Nov 2026 15:33:47 +0000'],
  stampMs: nowMs,
  clockSuspect: false,
  responderVersion: '0.2.0',
  from: target,
  messageId: '<1@customer.example>',
  dateMs: nowMs,
})

type Change = (mail: string) => string

/** Changes only the body, so the sender can still be identified. */
const inBody =
  (place: number, change: (before: string, after: string) => string): Change =>
  (mail) => {
    const start = mail.indexOf('\r\n\r\n') + 4
    const at = start + Math.floor(place * (mail.length - start))
    return mail.slice(0, start) + change(mail.slice(start, at), mail.slice(at))
  }

const nestedIn =
  (type: string): Change =>
  (mail) => {
    const end = mail.indexOf('\r\n\r\n')
    const about = /^Content-Type:.*\r\n/m.exec(mail.slice(0, end + 2))?.[0] ?? ''
    const others = mail.slice(0, end + 2).replace(about, '')
    const inner = `${about}${mail.slice(end + 2)}`
    return `${others}Content-Type: ${type}; boundary=n\r\n\r\n--n\r\n${inner}\r\n--n--\r\n`
  }

const place = fc.double({ min: 0, max: 1, noNaN: true })
const octets = fc.uint8Array({ maxLength: 20 }).map((bytes) => Buffer.from(bytes).toString('latin1'))
const change = fc.oneof(
  place.map((at) => inBody(at, (before) => before)),
  fc.tuple(place, octets).map(([at, stray]) => inBody(at, (before, after) => before + stray + after)),
  fc
    .tuple(place, fc.nat(40_000))
    .map(([at, length]) => inBody(at, (before, after) => before + 'long '.repeat(length) + after)),
  fc.nat(200).map(
    (times): Change =>
      (mail) =>
        mail.slice(0, mail.indexOf('\r\n') + 2).repeat(times) + mail,
  ),
  fc.constantFrom('utf-16', 'iso-2022-jp', 'gb18030', 'unknown').map(
    (charset): Change =>
      (mail) =>
        mail.replaceAll('text/plain', `text/plain; charset=${charset}`),
  ),
  fc.constantFrom('multipart/mixed', 'multipart/alternative', 'multipart/signed').map(nestedIn),
)
const changes = fc.array(change, { maxLength: 5 })
const changed = (mail: string, by: readonly Change[]) => by.reduce((text, next) => next(text), mail)

test('a damaged report is neither a reply nor an echo', async () => {
  await fc.assert(
    fc.property(fc.constantFrom(...reports), changes, (report, by) => {
      expect(['returned', 'echo']).not.toContain(read(changed(report, by)).kind)
    }),
    { numRuns: 300 },
  )
})

test('a damaged reply matches its own test or none', async () => {
  await fc.assert(
    fc.property(changes, (by) => {
      const inbound = read(changed(returned, by))
      if (inbound.kind === 'returned') expect(inbound.token.tid).toBe(tid)
    }),
    { numRuns: 200 },
  )
})

test('a maximum-size message is parsed quickly, whatever it repeats', async () => {
  const text = [
    ...['\r\n', ' ', '\t', '>', '--', '--r', '=', '*', ':', ';', '<', '(', '"', '@', 'a@b.example', '550 '],
    ...['5.1.1', 'Content-Type: text/html', 'Action: failed', 'Received: a', 'message-id: a', '&lt;', '<p'],
    ...['X-Mailscout-Token: ', '-----BEGIN MAILSCOUT STAMP-----', '-----END MAILSCOUT STAMP-----'],
    ...['address failed: ', 'reason: ', 'not ', '\x1b$B', '\xff', '=41', '=\r\n'],
  ]
  const unit = fc.array(fc.constantFrom(...text), { minLength: 1, maxLength: 5 })
  const heads = reports.map((report) => report.slice(0, report.indexOf('\r\n\r\n') + 4))
  await fc.assert(
    fc.property(fc.constantFrom(...heads), unit, (head, pieces) => {
      const filling = pieces.join('')
      const raw = (head + filling.repeat(rawBytesMax / filling.length + 1)).slice(0, rawBytesMax)
      const begunAt = process.cpuUsage()
      read(raw)
      expect(process.cpuUsage(begunAt).user / 1000).toBeLessThan(1000)
    }),
    { numRuns: 40 },
  )
})
