/** The dashboard's wording for service checks and for round trips. */
import { describe, expect, it, test } from 'vitest'
import type { Monitor } from '../../../coordinator/web/api/resources.ts'
import { monitorFacts } from '../../../coordinator/web/text/configuration.ts'
import { eventText } from '../../../coordinator/web/text/events.ts'
import { placeMeaning } from '../../../coordinator/web/text/failure-stages.ts'
import { targetName } from '../../../coordinator/web/text/kinds.ts'
import { statusReason, verdictReason } from '../../../coordinator/web/text/reasons.ts'
import { timeToAlertSentence } from '../../../coordinator/web/text/time-to-alert.ts'
import { outcomeMark, statusMark, verdictMark } from '../../../coordinator/web/text/verdicts.ts'
import { at, sampleMonitor } from '../../support/browser/web-samples.ts'

const decisions = ['up', 'slow', 'suspected', 'partial', 'down', 'unconfirmed', 'pending'] as const
const verdicts = ['pass', 'slow', 'fail', 'abstain', 'no_data'] as const
/** The outcomes that a service check can have. */
const outcomes = [
  'ok',
  'slow',
  'timeout',
  'refused',
  'deferred',
  'unreachable',
  'tls',
  'dns',
  'auth',
] as const
const reasons = ['no_return_yet', 'first_return', 'all_well', 'mail_is_slow', 'flapping', 'recovered']

describe.each(['smtp', 'imap', 'pop3'] as const)('of %s', (kind) => {
  test('no text applies only to round trips', () => {
    const said = [
      ...decisions.map((status) => statusMark(status, kind)),
      ...verdicts.map((verdict) => verdictMark(verdict, kind)),
      ...outcomes.map((outcome) => outcomeMark(outcome, kind)),
    ].flatMap(({ word, meaning }) => [word, meaning])
    const others = [
      ...reasons.map((reason) => statusReason(reason, kind)),
      ...['returned', 'returned_slow', 'failed'].map((reason) => verdictReason(reason, kind)),
      ...(['connection', 'tls', 'refused', 'deferred'] as const).map((place) => placeMeaning(place, kind)),
      ...['opened', 'witnessed', 'passes_again', 'all_clear_waits', 'fails_again', 'resolved'].map(
        (type) => eventText({ type, detail: { flapping: true } }, kind).title,
      ),
      timeToAlertSentence(sampleMonitor({ kind, decision: 'pending' })),
    ]
    const mails = [...said, ...others].filter((text) =>
      /\bmail\b(?! server)|\bback\b|return|repl(y|ies)/i.test(text),
    )
    expect(mails).toEqual([])
  })
})

it('keeps the mail wording for round trips', () => {
  expect(statusMark('up', 'roundtrip').meaning).toBe('Replies arrive on time.')
  expect(statusReason('recovered', 'roundtrip')).toBe('Mail is working again')
})

it.each<[Monitor['kind'], Monitor['target'], string]>([
  ['roundtrip', { address: 'scout@acme.example', host: 'mx.acme.example', port: 25 }, 'scout@acme.example'],
  ['imap', { host: 'mail.acme.example', port: 993 }, 'mail.acme.example:993'],
  ['pop3', { host: '2001:db8::1', port: 995 }, '[2001:db8::1]:995'],
  ['smtp', { address: 'info@acme.example', port: 25 }, 'MX of acme.example'],
  ['smtp', { address: 'info@acme.example', port: 2525 }, 'MX of acme.example, port 2525'],
])('names the target of %s %j', (kind, target, name) => {
  expect(targetName({ kind, target })).toBe(name)
})

it('describes how a service is checked, its message limits, and its certificate', () => {
  const certificate = { host: 'mail.acme.example', port: 993, subject: 'mail.acme.example', issuer: 'R11' }
  const facts = monitorFacts(
    sampleMonitor({
      kind: 'imap',
      target: {
        host: 'mail.acme.example',
        port: 993,
        tls: 'implicit',
        verify_tls: false,
        auth: { user: 'scout' },
        messages: { warn: 1000, fail: 5000 },
        oldest_s: { fail: 3600 },
      },
      certificates: [
        { ...certificate, valid_from: at(0), valid_until: '2027-01-12T00:00:00.000Z', problem: null },
        { ...certificate, valid_from: at(0), valid_until: at(0), problem: 'is self-signed' },
      ],
    }),
    Date.UTC(2027, 0, 10, 12),
  )
  const said = facts.map(({ term, value, note }) => [term, value, note].join(' | '))
  expect(said).toEqual(
    expect.arrayContaining([
      'Target | mail.acme.example:993 | Implicit TLS, certificate not verified',
      'Login | scout | ',
      'Messages | warning at 1,000, failure at 5,000 | ',
      'Oldest message | failure at 1 h | ',
      'Certificate | 1 day left, valid until 12 Jan 2027 | mail.acme.example:993, issued by R11',
      'Certificate | is self-signed | mail.acme.example:993, issued by R11',
    ]),
  )
  expect(said.join('\n')).not.toMatch(/forward|bounce|reply/)
})

it('names the mailbox in which a message must arrive, and mentions no responder', () => {
  const mailbox = { protocol: 'imap', host: 'imap.acme.example', port: 993, tls: 'implicit' } as const
  const target = { address: 'scout@acme.example', mailbox: { ...mailbox, auth: { user: 'scout' } } }
  const facts = monitorFacts(sampleMonitor({ kind: 'mailbox', target }), 0)
  const said = facts.map(({ term, value, note }) => [term, value, note].join(' | '))
  expect(said).toContain('Mailbox | imap.acme.example:993 | IMAP, Implicit TLS')
  expect(said).toContain('Login | scout | ')
  expect(said.join()).not.toMatch(/responder/)
})

test.each([
  [null, 'unless greylisted'],
  ['smtp.relay.example', 'a message after 5 min 30 s must fail too'],
])('a Quick monitor with the relay %s says: %s', (relay, text) => {
  const verdicts = sampleMonitor().verdicts.map((verdict) => ({ ...verdict, relay }))
  const facts = monitorFacts(sampleMonitor({ follow_up: true, overdue_s: 30, verdicts }), 0)
  expect(facts.find(({ term }) => term === 'Follow-up tests')?.note).toContain(text)
})
