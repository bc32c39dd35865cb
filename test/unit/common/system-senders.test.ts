/** A sender's name alone never makes a message a bounce. */
import { describe, expect, test } from 'vitest'
import { readReturnedMail } from '../../../common/mail/inbound-mail.ts'
import { makeTestMail, probe, root, split, withoutOwnHeaders } from '../../support/responder/mails.ts'

const mail = makeTestMail()
const kindOf = (raw: string, isForward = false) =>
  readReturnedMail(raw, { rootKeysX: [root.x], probeX: probe.x }, () => isForward).kind

describe.each(['postmaster@acme.example', 'Mail-System@acme.example', 'mailer-daemon@acme.example'])(
  '%s',
  (sender) => {
    const from = `From: Mailscout <${sender}>`

    test('may send or redirect a test', () => {
      const copies = [
        mail.replace(/^From: .*/m, from),
        `Return-Path: <${sender}>\r\n${mail}`,
        `Sender: ${sender}\r\n${mail}`,
      ]
      for (const raw of copies)
        expect([kindOf(raw), kindOf(raw, true), kindOf(withoutOwnHeaders(raw))]).toEqual([
          'echo',
          'echo',
          'echo',
        ])
    })

    test('may be out of the office', () => {
      const reply = `${from}\r\nAuto-Submitted: auto-replied\r\nSubject: Away\r\n\r\nBack on Monday.\r\n\r\n`
      expect(kindOf(reply + split(mail).body)).toBe('auto_reply')
    })

    test('still bounces in a language that we do not know, by returning our headers', () =>
      expect(kindOf(`${from}\r\nSubject: Viga\r\n\r\nKirja ei saanud kohale toimetada.\r\n\r\n${mail}`)).toBe(
        'bounce',
      ))
  },
)
