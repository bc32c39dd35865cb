/** What counts as a forwarded test, and what only quotes one. */
import { describe, expect, test } from 'vitest'
import { readReturnedMail } from '../../../common/mail/inbound-mail.ts'
import {
  makeTestMail,
  probe,
  relayed,
  returnAddress,
  root,
  split,
  target,
  withoutOwnHeaders,
} from '../../support/responder/mails.ts'
import {
  blockedResponse,
  bounceOf,
  outlookForward,
  type Rule,
} from '../../support/servers/forwarding-rule.ts'

const to = 'forwards+0123456789abcde@operator.example'
const mail = makeTestMail()
const kindOf = (raw: string) =>
  readReturnedMail(Buffer.from(raw), { rootKeysX: [root.x], probeX: probe.x }, () => true).kind

const byRule = (action: Rule['action'], prefix?: string, raw = mail) =>
  outlookForward(raw, { action, mailbox: target, to }, prefix)
const byClient = (prefix: string, raw = mail) =>
  byRule('forward', prefix, raw).replaceAll(/^(X-MS-|Auto-).*\n/gm, '')
const encoded = (text: string) => `=?utf-8?B?${Buffer.from(text).toString('base64')}?=`

describe('a forward', () => {
  test.each(Object.keys(relayed))('of the message %s', (name) =>
    expect(kindOf(relayed[name]?.(mail) ?? '')).toBe('echo'),
  )

  test.each([
    ['with SRS', `Return-Path: <SRS0=ab=CD=eu.probe.example=rt@customer.example>\r\n${mail}`],
    [
      'redirected with a new Message-ID',
      `Resent-From: <${target}>\r\n${mail.replace(/Message-ID: .*/, 'Message-ID: <new@x>')}`,
    ],
    ["by Outlook's rule", byRule('forward')],
    ['as an attachment, below a disclaimer', byRule('attach')],
    ["by Outlook's rule in a language that we do not know", byRule('forward', 'Edasi:')],
    [
      'from postmaster, if that is the test address',
      byRule('forward').replace(target, 'postmaster@customer.example'),
    ],
    ...[
      'Fwd:',
      'WG:',
      'TR :',
      '[EXTERNAL] FW:',
      'FW: EXT:',
      '***SPAM*** RV:',
      encoded('転送:'),
      '=?iso-8859-2?Q?Tov=E1bb=EDt=E1s:?=',
    ].map((prefix) => [`by a client, with ${prefix}`, byClient(prefix)]),
    [
      "attached to a spam filter's report",
      byRule('attach', '*****SPAM*****')
        .replace(/^From: .*\nTo: .*/, `From: Mailscout <${returnAddress}>\nTo: ${target}`)
        .replaceAll(/^(X-MS-|In-Reply-To).*\n/gm, ''),
    ],
  ])('%s', (_, raw) => expect(kindOf(raw)).toBe('echo'))
})

describe('never a pass', () => {
  const bounce = bounceOf(mail, { sender: returnAddress, recipient: to, response: blockedResponse })
  const quoting = (headers: string) =>
    `${headers}\r\n\r\nI am away.\r\n\r\n${split(withoutOwnHeaders(mail)).body}`

  test.each([
    ['a bounce', bounce],
    [
      'a bounce that went to the mailbox, and was redirected',
      bounce.replace(`To: <${returnAddress}>`, `To: <${target}>`),
    ],
    ['a bounce that a rule has forwarded', byRule('forward', 'FW:', bounce)],
    ['a bounce that a rule has attached', byRule('attach', 'FW:', bounce)],
    [
      'a bounce without fields',
      quoting(`From: MAILER-DAEMON@customer.example\r\nTo: ${to}\r\nSubject: failure notice`),
    ],
    ['an automatic reply', byRule('forward', 'FW:').replace('auto-generated', 'auto-replied')],
    [
      'one without any such header',
      quoting(`From: ${target}\r\nTo: ${returnAddress}\r\nSubject: Mailscout test`),
    ],
    ['one that is sent to the forward address', byClient('Automatic reply:')],
    ["a rule's reply", byRule('forward', 'RE:')],
    [
      "a rule's reply in Finnish, whose prefix means a forward in Danish",
      byRule('forward', 'VS:').replaceAll(to, returnAddress),
    ],
    ['a forwarded reply', byClient('FW: RE:')],
  ])('%s', (_, raw) => expect(['bounce', 'auto_reply']).toContain(kindOf(raw)))
})
