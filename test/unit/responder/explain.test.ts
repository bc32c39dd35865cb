import { describe, expect, test } from 'vitest'
import { findingLines } from '../../../common/doctor/finding.ts'
import { repliesPerHourDefault } from '../../../responder/config.ts'
import { type Decision, type DecisionInput, decide, type Memory } from '../../../responder/decide.ts'
import { explain } from '../../../responder/doctor/explain.ts'
import {
  type Changes,
  makeKeys,
  makeTestMail,
  makeToken,
  nowMs,
  returnAddress,
  root,
  target,
  tid,
  withoutOwnHeaders,
} from '../../support/responder/mails.ts'

const fresh: Memory = { firstStamp: (_, stampMs) => stampMs, countAnswer: () => 1 }
const config = {
  rootKeysX: [root.x],
  localParts: [],
  repliesPerHour: repliesPerHourDefault,
  returnDomains: ['probe.example'],
  addresses: [target],
  from: undefined,
  envelopeFrom: 'bounces@customer.example',
}
const ask = (mail: string, changes: Partial<DecisionInput> = {}): DecisionInput => ({
  raw: Buffer.from(mail, 'latin1'),
  delivery: { sender: returnAddress, recipients: [target] },
  receivedAtMs: nowMs,
  answerId: '019ab0c0-1111-7000-8000-000000000001',
  config,
  memory: fresh,
  version: '0.1.0',
  ...changes,
})
const from = (sender: string): Partial<DecisionInput> => ({ delivery: { sender, recipients: [target] } })
const mailWith = (changes: Changes) => makeTestMail(makeToken(changes))
const answerTo = (question: DecisionInput): string => {
  const decision: Decision = decide(question)
  return decision.action === 'answer' ? decision.mail : ''
}

test('an authentic message passes every check, and the route of its reply is shown', () => {
  const { answered, findings } = explain(ask(makeTestMail()))
  expect(answered).toBe(true)
  expect(findings.map(findingLines).join('')).toBe(
    `ok     It is not an auto-reply, a bounce or a loop (from ${returnAddress}, 0 hops).
ok     It does not come from bounces@customer.example, the envelope sender of replies.
ok     It carries a Mailscout token.
ok     The token is signed by a probe that "root_keys" trusts.
ok     It is test ${tid}, not a reply to it.
ok     It was sent to a test address of this responder.
ok     Its return address ${returnAddress} is in "return_domains".
ok     The probe is within its hourly reply limit.
note   The reply would go to ${returnAddress}, from the envelope sender <bounces@customer.example>.
`,
  )
})

test.each<[string, Partial<DecisionInput>, RegExp]>([
  ['delivered again', { memory: { ...fresh, firstStamp: () => nowMs - 1 } }, /already had a reply/],
  ['saved last year', { receivedAtMs: nowMs + 365 * 86_400_000 }, /clock.*2027-11-23T15:33:48.*has expired/],
])('an authentic message %s is still answered, with a remark', (_, changes, text) => {
  const { answered, findings } = explain(ask(makeTestMail(), changes))
  expect(answered).toBe(true)
  expect(findings.filter(({ kind }) => kind === 'note').map(({ found }) => found)).toContainEqual(
    expect.stringMatching(text),
  )
})

describe('the deciding check says what it found and what to do', () => {
  const hops = 'Received: from a.example\r\n'.repeat(26)
  const open = { ...config, addresses: [], envelopeFrom: undefined }
  test.each<[string, string, Partial<DecisionInput>, number, RegExp, RegExp]>([
    ['a letter', 'Subject: hello\r\n\r\nhello\r\n', {}, 2, /no Mailscout token/, /filter that rewrites/],
    ['an answer', answerTo(ask(makeTestMail())), {}, 0, /itself a reply/, /forward or a wrong route/],
    [
      'an answer without its headers',
      withoutOwnHeaders(answerTo(ask(makeTestMail()))).replace(/^Auto-Submitted:.*\r\n/m, ''),
      {},
      4,
      /itself a reply/,
      /forward/,
    ],
    [
      'an automatic reply',
      'Auto-Submitted: auto-replied\r\n\r\n',
      {},
      0,
      /"Auto-Submitted"/,
      /^No action needed/,
    ],
    [
      'a report',
      'Content-Type: multipart/report\r\n\r\n',
      {},
      0,
      /a delivery status notification/,
      /^Read it/,
    ],
    ['the null sender', makeTestMail(), from('<>'), 0, /null sender/, /forward, gateway or filter/],
    ['a circle', `${hops}${makeTestMail()}`, {}, 0, /passed through 26 servers/, /"Received"/],
    [
      'the envelope sender of answers',
      makeTestMail(),
      from('bounces@customer.example'),
      1,
      /comes from bounces@customer\.example/,
      /remove that forward/,
    ],
    ['a strange key', mailWith({ rootKey: makeKeys() }), {}, 3, /not trusted here/, /"root_keys"/],
    ['a damaged token', mailWith({ certificateRet: 'rt@x.example' }), {}, 3, /CERTIFICATE_INVALID/, /filter/],
    [
      'another address than those configured',
      mailWith({ rcpt: 'A'.repeat(43) }),
      {},
      5,
      /not in "addresses" \(scout@customer\.example\)/,
      /add that to "addresses"/,
    ],
    [
      'an address that nobody names',
      makeTestMail(makeToken(), 'else@customer.example'),
      { config: open, delivery: { recipients: ['u1@inside.example'] } },
      4,
      /found: u1@inside\.example, else@customer\.example/,
      /Set "addresses"/,
    ],
    [
      'a foreign return domain',
      mailWith({ ret: 'rt@x.example' }),
      {},
      6,
      /rt@x\.example, which/,
      /dashboard/,
    ],
    [
      'a probe that asks too often',
      makeTestMail(),
      { memory: { ...fresh, countAnswer: () => 601 } },
      7,
      /600 an hour/,
      /replies_per_hour/,
    ],
  ])('%s', (_, mail, changes, passes, found, advice) => {
    const question = ask(mail, changes)
    const { answered, findings } = explain(question)
    expect(answered).toBe(false)
    expect(findings.map(({ kind }) => kind)).toEqual([...Array(passes).fill('ok'), 'fault'])
    expect(findings.at(-1)).toMatchObject({
      found: expect.stringMatching(found),
      advice: expect.stringMatching(advice),
    })
    expect(decide(question).action).toBe('ignore')
  })
})

test("a message's content cannot control the terminal", () => {
  const { findings } = explain(ask('\r\n\r\n', from('a\x1b[2J@b.example')))
  expect(findings.map(findingLines).join('')).toMatch(/^[\x20-\x7e→\n]*$/)
  expect(findingLines({ kind: 'ok', found: 'a\x1b[2J\x9bb\r' })).toBe('ok     a [2J b \n')
})
