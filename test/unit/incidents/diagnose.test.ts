import { describe, expect, test } from 'vitest'
import type { ResultDetail } from '../../../common/wire/results.ts'
import type { ReportedTest, ServerReport, Trace } from '../../../common/wire/server-report.ts'
import type { VoteView } from '../../../coordinator/core/evaluation/evidence.ts'
import { type Cause, describeCause } from '../../../coordinator/core/incidents/cause.ts'
import { causeBrief } from '../../../coordinator/core/incidents/cause-brief.ts'
import { certificateChanges } from '../../../coordinator/core/incidents/certificate-changes.ts'
import { type CauseEvidence, causeFor, explainCause } from '../../../coordinator/core/incidents/explain.ts'
import type { TestEvidence } from '../../../coordinator/core/incidents/failure-table.ts'
import { showDiagnosis } from '../../../coordinator/core/incidents/shown-diagnosis.ts'
import type { Tested } from '../../../coordinator/core/incidents/steps.ts'
import { smsText } from '../../../coordinator/core/notifications/sms/alert-text.ts'
import { queueOf, roomySpool, serverReport } from '../../support/samples/server-reports.ts'

const now_ms = Date.UTC(2026, 10, 24, 3, 15)
const since_ms = now_ms - 180_000
const address = 'scout@acme.example'
const roundTrip: Tested = { kind: 'roundtrip', target: { address } }
const mailbox: Tested = { kind: 'mailbox', target: { address, mailbox: {}, submission: {} } }
const accepted = { server_words: '250 2.0.0 Ok: queued as 4F1A2', mx: 'mx1' }
const relayed = { relay: 'smtp.relay.example' }
const tempfail = '451 4.7.1 Service unavailable - try again later'

type Given = {
  monitor?: Tested
  outcome?: TestEvidence['outcome']
  detail?: ResultDetail
  seen?: Omit<ReportedTest, 'id'>
  state?: Partial<ServerReport>
  is_customers?: boolean
  reported_ms?: number
  others?: CauseEvidence['others']
  last_passed_mx?: string
}

function causeOf(given: Given, before?: Cause): Cause {
  const { monitor = roundTrip, outcome = 'timeout', detail = accepted, seen, state, others = [] } = given
  const { is_customers = true, reported_ms = now_ms - 20_000 } = given
  const service = monitor.kind === 'mailbox' ? 'mailbox' : null
  const vote = { vote: 'fail', outcome, test_id: 't1' } as VoteView
  const plain = describeCause([vote], new Map([['t1', { service, outcome, detail, late: null }]]), 180)
  const reporter = {
    state: serverReport({ host: 'mx1', queue: { ...queueOf(), messages: 214 }, ...state }),
    tests: seen ? [{ id: 't1', reported_ms, ...seen }] : [],
    is_customers,
    reported_ms,
  }
  const evidence = {
    monitor,
    reporters: seen || state ? [reporter] : [],
    others,
    since_ms,
    now_ms,
    last_passed_mx: given.last_passed_mx,
  }
  return explainCause(plain, { id: 't1', outcome, place: plain.place, detail }, evidence, before)
}

const summaryOf = (cause: Cause) => {
  const { direction, suspects, reason } = showDiagnosis(cause) ?? {}
  return `${direction} ${suspects}: ${reason}`
}

const trace = (state: Trace['state'], next: Trace['next'], response: string | null = null): Trace => ({
  state,
  next,
  response,
  queue_id: '4F1A2',
  next_name: next === 'server' ? 'smart.example' : null,
})
const filterDown = trace('deferred', 'filter', 'connect to 127.0.0.1[127.0.0.1]:10024: Connection refused')

describe('a forward', () => {
  const monitor: Tested = { kind: 'forward', target: { address } }
  const bounced = (dsn_status: string, dsn_words: string): Given => ({
    monitor,
    outcome: 'bounced',
    detail: { dsn_status, dsn_words },
  })

  test.each<[Given, string, RegExp]>([
    [{ monitor }, 'null queue,forward: mail accepted, not back', /forwarding rule still exists/],
    [
      bounced('5.7.520', '550 5.7.520 Access denied'),
      'outgoing forward: forward blocked by your own policy',
      /Microsoft Defender/,
    ],
    [bounced('5.2.2', '552 5.2.2 Mailbox full'), 'incoming mailbox: incoming mail bounced', /has room/],
    [bounced('5.1.1', 'unknown user'), 'incoming mailbox: test address vanished', /and its forward again/],
    [{ monitor, seen: { incoming: trace('sent', 'mailbox') } }, 'outgoing forward: ', /filter rules/],
    [{ monitor, seen: { incoming: filterDown } }, 'incoming queue: ', /content filter/],
  ])('%#: %j', (given, summary, advice) => {
    const cause = causeOf(given)
    expect(summaryOf(cause)).toContain(summary)
    expect(JSON.stringify(showDiagnosis(cause))).toMatch(advice)
    expect(JSON.stringify(showDiagnosis(cause))).not.toMatch(/responder|reply/i)
  })
})

const answered = {
  incoming: trace('sent', 'command'),
  responder: { action: 'answered', reason: null },
} as const
const milter = {
  part: 'milter',
  text: 'connect to Milter service inet:localhost:8891: Connection refused',
} as const
const refusal = (response: string, age_s = 30, recipient: string | null = address) => ({
  refusals: [{ action: 'deferred' as const, recipient, response, age_s }],
})

describe("a responder whose Node.js is killed, as by Debian 13's Postfix", () => {
  const words =
    'mailscout-responder: /usr/bin/node does not run the program, see pipe.log in /var/lib/mailscout-responder'
  const deferred = (response: string): Given => ({
    seen: { incoming: trace('deferred', 'command', response) },
  })

  test.each<Given>([
    deferred(words),
    deferred('temporary failure. Command output: Bad system call'),
    deferred('Command died with signal 31: "/usr/local/bin/mailscout-responder"'),
    { outcome: 'bounced', detail: { dsn_status: '4.3.0', dsn_words: words } },
  ])('is to be installed again: %j', (given) => {
    expect(showDiagnosis(causeOf(given))?.advice).toMatch(/Debian 13.*installation steps again/)
  })

  test("is not suspected when a mailbox's delivery agent is killed", () => {
    const cause = causeOf({ ...deferred('Command died with signal 31: "lda"'), monitor: mailbox })
    expect(showDiagnosis(cause)?.advice).not.toMatch(/responder/)
  })
})

describe('with a reporter', () => {
  test.each<[Given, string]>([
    [
      { seen: { incoming: filterDown } },
      'incoming queue: incoming mail is stuck in the queue on mx1 (214 messages): 127.0.0.1:10024 refuses connections',
    ],
    [
      { seen: { incoming: trace('held', null) } },
      'incoming queue: incoming mail is on hold on mx1 (214 messages)',
    ],
    [
      { seen: { incoming: trace('sent', 'filter') } },
      'incoming queue: incoming mail on mx1 is lost in the filter',
    ],
    [
      { seen: { incoming: trace('sent', 'mailbox') } },
      'incoming responder: incoming mail is delivered to a mailbox on mx1, but the responder did not get it',
    ],
    [
      { seen: { responder: { action: 'ignored', reason: 'not_genuine' } } },
      'incoming responder: incoming mail reaches mx1, but the responder ignores it: the message is not signed by its root key',
    ],
    [
      {
        seen: {
          ...answered,
          outgoing: trace('deferred', 'server', 'Connection timed out'),
        },
      },
      'outgoing reply: outgoing mail is stuck in the queue on mx1 (214 messages): smart.example: Connection timed out',
    ],
    [
      { seen: { ...answered, outgoing: trace('sent', 'server', '250 Ok') } },
      'outgoing reply: outgoing mail left mx1 for smart.example, but did not arrive: 250 Ok',
    ],
    [
      { seen: { incoming: trace('sent', 'server', '250 Ok') } },
      'null queue,mailbox,responder,reply: incoming mail left mx1 for smart.example, but did not arrive: 250 Ok',
    ],
    [
      { monitor: mailbox, seen: { incoming: trace('deferred', 'command', 'lda: Quota exceeded') } },
      'incoming mailbox: incoming mail is stuck before the mailbox on mx1 (214 messages): lda: Quota exceeded',
    ],
    [
      {
        monitor: mailbox,
        detail: { ...accepted, direction: 'outgoing' },
        seen: { incoming: trace('sent', 'mailbox'), outgoing: trace('bounced', 'server', '554 5.7.1 No') },
      },
      'outgoing submission: outgoing mail from mx1 bounces: smart.example: 554 5.7.1 No',
    ],
    [
      { detail: relayed, state: { ...refusal(tempfail, 30, null), problems: [{ ...milter, age_s: 30 }] } },
      `incoming mx: incoming mail is deferred by mx1: Milter service inet:localhost:8891 refuses connections (${tempfail})`,
    ],
    [
      { detail: relayed, state: { spool: { ...roomySpool, free_bytes: 0 } } },
      'incoming mx: incoming mail is deferred by mx1: its disk is full',
    ],
    [
      {
        detail: relayed,
        state: { ...refusal('450 4.7.1 Rate limit'), problems: [{ ...milter, age_s: 30 }] },
      },
      'incoming mx: incoming mail is deferred by mx1: 450 4.7.1 Rate limit',
    ],
    [
      {
        outcome: 'deferred',
        detail: { server_words: '451 4.3.0 Error' },
        state: { problems: [{ part: 'table', text: 'hash:/etc/postfix/virtual lookup error', age_s: 30 }] },
      },
      'incoming mx: incoming mail is deferred by mx1: hash:/etc/postfix/virtual lookup error (451 4.3.0 Error)',
    ],
    [
      { seen: { incoming: trace('redirected', null) } },
      'incoming queue: incoming mail is redirected to another address on mx1',
    ],
    [
      { detail: relayed, state: { is_running: false } },
      'incoming mx: incoming mail cannot reach mx1: Postfix is not running',
    ],
    [
      {
        state: { refusals: [{ action: 'discarded', recipient: address, response: 'by a rule', age_s: 30 }] },
      },
      'incoming queue: incoming mail is discarded on mx1: by a rule',
    ],
  ])('%# %s', (given, expected) => expect(summaryOf(causeOf(given))).toBe(expected))

  test.each<[string, Given]>([
    ['a refusal from before the outage', { detail: relayed, state: refusal(tempfail, 400) }],
    ['a refusal of another address', { detail: relayed, state: refusal(tempfail, 30, 'b@acme.example') }],
    ['a problem alone', { detail: relayed, state: { problems: [{ ...milter, age_s: 30 }] } }],
    ['a refusal, if the message was accepted', { state: refusal(tempfail) }],
    [
      'an old report of a stopped server',
      { detail: relayed, state: { is_running: false }, reported_ms: since_ms - 1 },
    ],
    [
      'an old report of a waiting message',
      { seen: { incoming: trace('queued', null) }, reported_ms: since_ms - 1 },
    ],
  ])('%s explains nothing', (_, given) => expect(showDiagnosis(causeOf(given))?.source).toBe('test'))

  test("the operator's reporter tells a customer only about its own message", () => {
    const stuck = causeOf({ seen: { incoming: filterDown }, is_customers: false })
    expect(stuck.text).toBe('incoming mail is stuck in the queue on mx1: 127.0.0.1:10024 refuses connections')
    expect(causeFor(stuck, true).text).toContain('(214 messages)')
    const state = { ...refusal(tempfail, 30, null), problems: [{ ...milter, age_s: 30 }] }
    const { for_operator, ...customers } = causeOf({ detail: relayed, state, is_customers: false })
    expect(JSON.stringify(customers)).not.toMatch(/8891|451|mx1/)
    expect(for_operator?.text).toContain('8891')
  })

  test('the place, the steps that were passed, and the command', () => {
    const cause = causeOf({
      detail: relayed,
      seen: { incoming: filterDown },
      state: { log: '/var/log/mail.log' },
    })
    expect(cause.place).toBeNull()
    expect(showDiagnosis(cause)).toMatchObject({
      step: 'queue',
      passed: ['relay', 'dns', 'mx'],
      response: filterDown.response,
      advice:
        'Start or repair the content filter, then flush the queue with postqueue -f. ' +
        'If you remove the filter instead, run postsuper -r ALL.',
      log_command: 'sudo grep -hF -e t1 -e 4F1A2 -e fatal: /var/log/mail.log',
    })
  })

  test('an SMS with a link has the step and the reason', () => {
    const cause = causeOf({ seen: { incoming: filterDown } })
    const alert = {
      type: 'down' as const,
      monitor_name: 'acme.example',
      code: '8GAZ',
      cause: cause.text,
      brief: causeBrief(cause.facts),
      since_ms,
      failing_regions: ['eu', 'us'],
      passing_regions: [],
      location_count: 2,
      flapping: false,
    }
    expect(smsText(alert, ' https://scout.example/a/k3J9wQ2vXb7R'.length)).toContain(
      ': queue stuck, content filter down',
    )
  })
})

describe('a fatal error of the mail server', () => {
  const text =
    'fatal error in local: main.cf configuration error: mailbox_size_limit is smaller than message_size_limit'
  const problems: ServerReport['problems'] = [
    { part: 'transport', text: 'connect to transport private/local', age_s: 5 },
    { part: 'fatal', text, age_s: 40 },
  ]

  test.each([trace('queued', null), trace('deferred', null, 'mail transport unavailable')])(
    'explains mail that is $state, and the command shows it',
    (incoming) =>
      expect(showDiagnosis(causeOf({ seen: { incoming }, state: { problems } }))).toMatchObject({
        reason: expect.stringContaining(text),
        advice: expect.stringMatching(/^Fix the error/),
        log_command: expect.stringContaining(' -e fatal:'),
      }),
  )

  test('is not blamed for a response that has another reason', () =>
    expect(causeOf({ seen: { incoming: filterDown }, state: { problems } }).text).not.toContain('fatal'))
})

describe("the responder's log", () => {
  const reasons =
    'own_answer auto_replied report null_sender too_many_hops no_token not_genuine other_recipient'
  test.each([...reasons.split(' '), 'return_domain_not_pinned', 'over_budget'])('ignored: %s', (reason) => {
    const summary = summaryOf(causeOf({ seen: { responder: { action: 'ignored', reason } } }))
    expect(summary).toMatch(/^incoming responder: .* ignores it: \w+ \S+ /)
  })

  test('a reply that the server does not take is outgoing mail', () => {
    const responder = { action: 'not_sent', reason: 'sendmail ended with status 77' } as const
    const cause = causeOf({ seen: { incoming: trace('deferred', 'command'), responder } })
    expect(cause.diagnosis).toMatchObject({ direction: 'outgoing', suspects: ['reply'] })
    expect(cause.diagnosis?.passed).toContain('responder')
  })
})

describe('a message that a backup MX took', () => {
  const preferred_mx = { outcome: 'unreachable', mx: 'mx0', reason_code: 'connection_refused' } as const
  const detail = { ...accepted, preferred_mx }
  const text =
    'connection refused by mx0; backup mx1: mail accepted, not back in 3 min: 250 2.0.0 Ok: queued as 4F1A2'

  test('names both, and blames the preferred one if mail passed through that', () =>
    expect(summaryOf(causeOf({ detail, last_passed_mx: 'mx0' }))).toBe(`incoming mx: ${text}`))

  test('rules nothing out where the preferred one always refuses', () =>
    expect(summaryOf(causeOf({ detail, last_passed_mx: 'mx1' }))).toBe(
      `null mx,queue,mailbox,responder,reply: ${text}`,
    ))

  test('names a preferred one that has no address', () => {
    const given = { detail: { ...accepted, preferred_mx: { outcome: 'dns', mx: 'mx0' } } } as const
    expect(summaryOf(causeOf({ ...given, last_passed_mx: 'mx0' }))).toMatch(
      /^incoming dns: mx0 has no address in DNS; backup mx1: /,
    )
  })

  test('names both beside what a reporter has seen', () =>
    expect(causeOf({ detail, seen: { incoming: filterDown } }).text).toMatch(
      /; mx0 failed, so backup mx1 was used$/,
    ))
})

describe('a bounce through a relay', () => {
  const bounce = (dsn_status: string, dsn_words: string, more = {}) =>
    causeOf({ outcome: 'bounced', detail: { ...relayed, dsn_status, dsn_words, ...more } })

  test('for an unknown address is the answer of the MX', () => {
    const cause = bounce('5.1.1', '550 5.1.1 User unknown')
    expect(summaryOf(cause)).toBe(
      'incoming mx: test address vanished: 550 5.1.1 User unknown; other mail may work',
    )
    expect(cause.diagnosis?.passed).toEqual(['relay', 'dns'])
  })

  test.each([
    ['5.1.1', 'unknown user: "scout"', {}, 'mailbox'],
    ['5.1.1', "550 5.1.1 <scout@acme.example> User doesn't exist", {}, 'mailbox'],
    ['5.2.2', '552 5.2.2 Mailbox full', {}, 'mailbox'],
    ['5.6.0', '554 5.6.0 Content rejected', { dsn_host: 'mx1' }, 'mx,queue,mailbox,responder'],
    ['5.4.7', '554 5.4.7 Message expired', {}, 'relay,dns,mx,queue,mailbox,responder'],
  ])('%s %s', (status, words, more, suspects) =>
    expect(bounce(status, words, more).diagnosis?.suspects.join()).toBe(suspects),
  )
})

describe('a later report', () => {
  const found = causeOf({ seen: { incoming: filterDown } }, causeOf({}))

  test('is news once', () => {
    expect(causeOf({}, causeOf({})).diagnosis?.found_ms).toBeUndefined()
    expect(found.diagnosis?.found_ms).toBe(now_ms)
    const first = causeOf({ seen: { incoming: filterDown } })
    expect(causeOf({ seen: { incoming: filterDown } }, first).diagnosis?.found_ms).toBeUndefined()
  })

  test('replaces a fault only with another', () => {
    expect(causeOf({}, found).text).toBe(found.text)
    expect(causeOf({ seen: { ...answered, outgoing: trace('sent', 'server') } }, found).text).toBe(found.text)
    expect(causeOf({ seen: { outgoing: trace('held', null) } }, found).diagnosis?.suspects).toEqual(['reply'])
  })
})

describe('without a reporter', () => {
  const answer = { outcome: 'deferred', stage: 'rcpt', mx: 'mx1' } as const
  const everywhere = 'null relay,dns,mx,queue,mailbox,responder,reply'

  test("the MX's answer names the MX, and clears the steps before it", () => {
    const cause = causeOf({
      detail: { ...relayed, mx_answer: { ...answer, server_words: '451 4.3.0 Lookup' } },
    })
    expect(summaryOf(cause)).toBe(
      'incoming mx: incoming mail deferred: 451 4.3.0 Lookup (mx1); test mail not back in 3 min',
    )
    expect(cause.diagnosis?.passed).toEqual(['relay', 'dns'])
  })

  test('an answer that may be greylisting rules out only DNS', () =>
    expect(
      summaryOf(causeOf({ detail: { ...relayed, mx_answer: { ...answer, server_words: '451 Later' } } })),
    ).toBe(`${everywhere.replace('dns,', '')}: mail not back in 3 min; the MX responds: 451 Later (mx1)`))

  test('other monitors give a hint, and rule nothing out', () => {
    const facts = { code: 'no_connection', reason_code: 'connection_refused', host: 'mx1' } as const
    const others = [{ name: 'SMTP', kind: 'smtp', failure: { facts, suspects: ['mx'] } }] as const
    expect(summaryOf(causeOf({ detail: relayed, others }))).toMatch(
      new RegExp(`^${everywhere}: .*; SMTP fails too: connection refused by mx1$`),
    )
    expect(showDiagnosis(causeOf({ others }))?.source).toBe('test')
    expect(summaryOf(causeOf({ others: [{ name: 'mailbox', kind: 'mailbox' }] }))).toMatch(
      /^null queue,mailbox,responder,reply: .*; mail for the mailbox check arrives$/,
    )
  })

  test('an address stays one word in the command', () => {
    const monitor: Tested = { kind: 'roundtrip', target: { address: "a'$b@acme.example" } }
    expect(showDiagnosis(causeOf({ monitor, detail: relayed }))?.log_command).toContain(
      "-e t1 -e 'a'\\''$b@acme.example' ",
    )
  })
})

test('a certificate has changed only if the old one was not seen again', () => {
  const sighting = (issuer: string, first_ms: number, last_ms: number) => ({
    monitor_id: 'm',
    host: 'mx1',
    subject: 'mx1',
    issuer,
    valid_from: since_ms,
    valid_until: now_ms,
    first_ms,
    last_ms,
  })
  const newer = sighting('B', since_ms - 600_000, now_ms)
  expect(certificateChanges([sighting('A', 0, since_ms - 660_000), newer], since_ms)).toMatchObject([
    {
      text: 'The certificate of mx1 changed 10 minutes before',
      after: expect.stringContaining('issued by B'),
    },
  ])
  expect(certificateChanges([sighting('A', 0, since_ms), newer], since_ms)).toEqual([])
})
