/** Diagnosing where a message failed: the evidence, the failure stage, and the table in the docs. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { outcomes } from '../../../common/outcomes.ts'
import type { ResultDetail } from '../../../common/wire/results.ts'
import type { VoteView } from '../../../coordinator/core/evaluation/evidence.ts'
import { describeCause, publicCause } from '../../../coordinator/core/incidents/cause.ts'
import { causeBrief } from '../../../coordinator/core/incidents/cause-brief.ts'
import {
  classify,
  type FailureCause,
  type FailureStage,
  failureStages,
  failureTable,
  type TestEvidence,
} from '../../../coordinator/core/incidents/failure-table.ts'
import type { Alert, NotificationFacts } from '../../../coordinator/core/notifications/alert.ts'
import { smsText } from '../../../coordinator/core/notifications/sms/alert-text.ts'
import { septets } from '../../../coordinator/core/notifications/sms/gsm7.ts'

const accepted: ResultDetail = {
  server_words: '250 2.0.0 Ok: queued as 4F1',
  mx: 'mx.example',
  address: '192.0.2.7',
}
const span = (min: number, max: number) => ({ min, max })
const late = { rtt_ms: 840_000, legs: null }

/** The result, the failure stage that it indicates, and what the incident says. */
const cases: [string, FailureCause, FailureStage | null, Partial<TestEvidence>, string][] = [
  [
    'lost behind a relay',
    'relayed',
    null,
    { detail: { relay: 'smtp.relay.example', server_words: '250 Ok: queued' } },
    'mail delayed or lost, not back in 10 min, unknown if the MX got it (sent via smtp.relay.example)',
  ],
  [
    'a relay that is down',
    'not_run',
    'our_side',
    { outcome: 'not_run', detail: { relay: 'smtp.relay.example', stage: 'relay_connect' } },
    'our relay failed (smtp.relay.example)',
  ],
  [
    'outgoing mail is lost',
    'nothing',
    'accepted_then_lost',
    { service: 'mailbox', detail: { direction: 'outgoing', mx: 'smtp.acme.example' } },
    'outgoing: mail accepted, not received in 10 min (smtp.acme.example)',
  ],
  [
    'incoming mail is rejected',
    'refused',
    'refused',
    { service: 'mailbox', outcome: 'refused', detail: { direction: 'incoming', server_words: '550 No' } },
    'incoming: mail rejected: 550 No',
  ],
  [
    'the probe could not run it',
    'not_run',
    'our_side',
    { outcome: 'not_run' },
    'our probe could not run the test',
  ],
  [
    'a full mailbox',
    'over_limit',
    'refused',
    { outcome: 'over_limit', detail: { reason: 'The mailbox is 99 % full (limit: 95 %).' } },
    'The mailbox is 99 % full (limit: 95 %).',
  ],
  [
    'a service that refuses',
    'refused',
    'refused',
    { outcome: 'refused', service: 'IMAP', detail: { server_words: 'NO closed' } },
    'IMAP rejected: NO closed',
  ],
  [
    'a blocklist',
    'blocked',
    'our_side',
    {
      outcome: 'blocked',
      detail: { server_words: '554 5.7.1 blocked using zen.spamhaus.org', mx: 'mx.example' },
    },
    'our probe is blocked: 554 5.7.1 blocked using zen.spamhaus.org (mx.example)',
  ],
  ['no MX', 'no_route', 'name_resolution', { outcome: 'dns' }, 'no mail server found in DNS'],
  [
    'nobody listens',
    'no_connection',
    'connection',
    { outcome: 'unreachable', detail: { stage: 'connect', mx: 'mx.example' } },
    'no connection to mx.example',
  ],
  [
    'a server that hangs up',
    'no_connection',
    'connection',
    { outcome: 'unreachable', detail: { stage: 'rcpt', mx: 'mx.example' } },
    'connection lost at rcpt (mx.example)',
  ],
  [
    'a server that throws us out',
    'no_connection',
    'connection',
    {
      outcome: 'unreachable',
      detail: { stage: 'data', server_words: '421 4.3.2 shutting down', mx: 'mx.example' },
    },
    'connection lost at data: 421 4.3.2 shutting down (mx.example)',
  ],
  [
    'a broken handshake',
    'no_tls',
    'tls',
    { outcome: 'tls', detail: { mx: 'mx.example' } },
    'no TLS (mx.example)',
  ],
  [
    'a server without a certificate',
    'no_tls',
    'tls',
    { outcome: 'tls', detail: { server_words: '454 4.7.0 TLS not available', mx: 'mx.example' } },
    'no TLS: 454 4.7.0 TLS not available (mx.example)',
  ],
  [
    'a certificate that clients refuse',
    'no_tls',
    'tls',
    {
      outcome: 'tls',
      detail: {
        mx: 'mx.example',
        certificate: {
          subject: 'mx.example',
          issuer: 'R11',
          valid_from: 0,
          valid_until: 1,
          problem: 'expired on 3 Mar 2026',
        },
      },
    },
    'certificate expired on 3 Mar 2026 (mx.example)',
  ],
  [
    'a false password',
    'no_login',
    'refused',
    { outcome: 'auth', detail: { server_words: '535 5.7.8 no' } },
    'login failed: 535 5.7.8 no',
  ],
  [
    'no relaying',
    'refused',
    'refused',
    { outcome: 'refused', detail: { server_words: '554 5.7.1 Relay access denied', mx: 'mx.example' } },
    'incoming mail rejected: 554 5.7.1 Relay access denied (mx.example)',
  ],
  [
    'no such user',
    'unknown_address',
    'refused',
    { outcome: 'refused', detail: { server_words: '550 5.1.1 no such user', mx: 'mx.example' } },
    'test address vanished: 550 5.1.1 no such user (mx.example); other mail may work',
  ],
  [
    'no such user behind the MX',
    'unknown_address',
    'refused',
    { outcome: 'bounced', detail: { dsn_status: '5.1.1', dsn_words: 'unknown user: "scout"' } },
    'test address vanished: unknown user: "scout"; other mail may work',
  ],
  [
    'a forward that Microsoft blocks',
    'forward_blocked',
    'refused',
    { outcome: 'bounced', detail: { dsn_status: '5.7.520', dsn_words: '550 5.7.520 Access denied' } },
    'forward blocked by your own policy: allow automatic forwarding in the outbound spam policy',
  ],
  [
    'a forward that the smart host refuses',
    'forward_bounced',
    'refused',
    { outcome: 'bounced', detail: { dsn_words: '554 Relay access denied', reason_code: 'forward_not_sent' } },
    'outgoing mail bounced: 554 Relay access denied',
  ],
  [
    'a forward that the smart host defers',
    'forward_delayed',
    'deferred',
    { outcome: 'timeout', detail: { dsn_words: '454 Relay access denied', reason_code: 'forward_not_sent' } },
    'outgoing mail delayed: 454 Relay access denied',
  ],
  [
    'a bounce for another member of an alias',
    'copy_bounced',
    'accepted_then_lost',
    { outcome: 'timeout', detail: { dsn_words: '550 gone', dsn_recipient: 'b@x.example' } },
    'copy for b@x.example bounced: 550 gone; mail not back in 10 min',
  ],
  [
    'a full disk',
    'deferred',
    'deferred',
    { outcome: 'deferred', detail: { server_words: '452 4.3.1 insufficient storage', mx: 'mx.example' } },
    'incoming mail deferred: 452 4.3.1 insufficient storage (mx.example)',
  ],
  [
    'a server that cannot check passwords now',
    'deferred',
    'deferred',
    {
      outcome: 'deferred',
      service: 'IMAP',
      detail: { stage: 'auth', server_words: 'BYE Temporary problem, please try again later' },
    },
    'login failed: BYE Temporary problem, please try again later',
  ],
  [
    'a false password for a mailbox',
    'no_login',
    'refused',
    {
      outcome: 'auth',
      service: 'IMAP',
      detail: { server_words: 'NO [AUTHENTICATIONFAILED] Authentication failed.', mx: 'imap.example' },
    },
    'login failed: Authentication failed. (imap.example)',
  ],
  [
    'a plain forward',
    'unstamped',
    'responder_silent',
    { outcome: 'echo' },
    'mail came back, but not through the responder',
  ],
  [
    'a responder that is not installed any more',
    'responder_failed',
    'responder_silent',
    {
      outcome: 'bounced',
      detail: {
        dsn_status: '5.3.0',
        dsn_words: 'Command died with status 127: "/usr/local/bin/mailscout-responder"',
      },
    },
    'responder failed: Command died with status 127: "/usr/local/bin/mailscout-responder"',
  ],
  [
    'a responder that fails for now',
    'responder_failed',
    'responder_silent',
    {
      detail: {
        ...accepted,
        dsn_status: '4.3.0',
        dsn_words: 'temporary failure. Command output: exec: node: not found',
      },
    },
    'responder failed: temporary failure. Command output: exec: node: not found',
  ],
  [
    'a mailbox server that was away too long',
    'bounced_after_delay',
    'deferred',
    {
      outcome: 'bounced',
      detail: { dsn_status: '4.4.1', dsn_words: 'connect to mbx.example: Connection timed out' },
    },
    'incoming mail bounced: connect to mbx.example: Connection timed out',
  ],
  [
    'a mailbox server that refuses',
    'bounced',
    'refused',
    { outcome: 'bounced', detail: { dsn_status: '5.2.2', dsn_words: '552 5.2.2 mailbox full' } },
    'incoming mail bounced: 552 5.2.2 mailbox full',
  ],
  [
    'a queue behind the server',
    'delayed',
    'deferred',
    { detail: { ...accepted, dsn_status: '4.4.1', dsn_words: 'connect to mbx.example: Connection refused' } },
    'incoming mail delayed: connect to mbx.example: Connection refused',
  ],
  [
    'no answer to the final dot',
    'unanswered',
    'connection',
    { detail: { stage: 'accept', mx: 'mx.example' } },
    'no response to DATA, mail not back in 10 min (mx.example)',
  ],
  [
    'nothing at all',
    'nothing',
    'accepted_then_lost',
    { detail: accepted },
    'mail accepted, not back in 10 min: 250 2.0.0 Ok: queued as 4F1 (mx.example)',
  ],
  [
    'never in its mailbox',
    'nothing',
    'accepted_then_lost',
    { service: 'mailbox', detail: accepted },
    'mail accepted, not found in 10 min: 250 2.0.0 Ok: queued as 4F1 (mx.example)',
  ],
  [
    'back after the deadline',
    'late',
    'returned_late',
    { detail: accepted, late },
    'mail came back late, after 14 min',
  ],
  [
    'held on its way back',
    'late_on_the_way_back',
    'return_leg',
    {
      detail: accepted,
      late: { ...late, legs: { outbound_ms: span(0, 2000), return_ms: span(836_000, 838_000) } },
    },
    'reply delayed on its way back, after 14 min',
  ],
  [
    'held on its way out',
    'late',
    'returned_late',
    {
      detail: accepted,
      late: { ...late, legs: { outbound_ms: span(836_000, 838_000), return_ms: span(0, 2000) } },
    },
    'mail came back late, after 14 min',
  ],
  [
    'late after a notice of delay',
    'late',
    'returned_late',
    { detail: { ...accepted, dsn_words: '452 4.2.2 mailbox full' }, late },
    'mail came back late, after 14 min: 452 4.2.2 mailbox full',
  ],
  [
    'an echo whose stamped mail came late',
    'late',
    'returned_late',
    { outcome: 'echo', late },
    'mail came back late, after 14 min',
  ],
]

const testOf = (given: Partial<TestEvidence>): TestEvidence => ({
  outcome: 'timeout',
  detail: {},
  late: null,
  ...given,
})
const voteOf = (test: TestEvidence, changes: Partial<VoteView> = {}): VoteView => ({
  probe_id: 'p1',
  region: 'eu',
  vote: 'fail',
  reason: 'failed',
  outcome: test.outcome,
  test_id: 't1',
  ...changes,
})

describe('the failure stage', () => {
  it.each(cases)('%s: %s, %s', (_, evidence, place, given) => {
    expect(classify(testOf(given))).toMatchObject({ cause: evidence, stage: place })
  })

  it('quotes the most informative server response', () => {
    expect(classify(testOf({ detail: { ...accepted, dsn_words: '452 full' } }))?.response).toBe('452 full')
    expect(classify(testOf({ detail: accepted }))?.response).toBe('250 2.0.0 Ok: queued as 4F1')
    expect(classify(testOf({ outcome: 'dns' }))?.response).toBeNull()
    // The reply arrived, so the first server's response on accepting the message says nothing about the
    // problem.
    expect(classify(testOf({ detail: accepted, late }))?.response).toBeNull()
    expect(classify(testOf({ outcome: 'echo', detail: accepted }))?.response).toBeNull()
  })

  it('exists for every failing outcome, and every rule and stage has a test case', () => {
    for (const outcome of outcomes) {
      const good = outcome === 'ok' || outcome === 'slow'
      expect(classify(testOf({ outcome })) === null, outcome).toBe(good)
    }
    expect(new Set([...cases.map(([, cause]) => cause), 'refuses_all'])).toEqual(
      new Set(failureTable.map(({ cause }) => cause)),
    )
    expect(new Set(failureTable.map(({ stage }) => stage))).toEqual(new Set([...failureStages, null]))
  })

  it('table in docs/internals/failure-causes.md matches the code', () => {
    const notification = readFileSync(
      join(import.meta.dirname, '../../../docs/internals/failure-causes.md'),
      'utf8',
    )
    const section = notification.split(/^## /m).find((text) => text.startsWith('Failure stages'))
    const rows = (section ?? '').split('\n').filter((line) => line.startsWith('|'))
    const code = (name?: string | null) => (name ? `\`${name}\`` : '')
    const span = (steps: readonly string[]) => [...new Set([steps[0], steps.at(-1)])].map(code).join(' to ')
    expect(rows.slice(2)).toEqual(
      failureTable.map(
        ({ means, outcome, cause, stage, steps }) =>
          `|${means}|${[outcome, cause, stage].map(code).join('|')}|${span(steps)}|`,
      ),
    )
  })
})

const shownCause = (...given: Parameters<typeof describeCause>) => publicCause(describeCause(...given))

describe('the cause of an incident', () => {
  it.each(cases)('%s', (_, evidence, place, given, text) => {
    const test = testOf(given)
    const vote = voteOf(test, evidence === 'blocked' ? { vote: 'abstain', reason: 'sender_blocked' } : {})
    expect(shownCause([vote], new Map([['t1', test]]), 600)).toEqual({
      outcome: test.outcome,
      place,
      text,
    })
  })

  it('is the server, if policy rejections count', () => {
    const test = testOf({
      outcome: 'blocked',
      detail: { server_words: '554 5.7.1 blocked', mx: 'mx.example' },
    })
    expect(shownCause([voteOf(test)], new Map([['t1', test]]), 600)).toEqual({
      outcome: 'blocked',
      place: 'refused',
      text: 'all our locations are rejected: 554 5.7.1 blocked (mx.example)',
    })
  })

  it('comes from the location with the most informative evidence', () => {
    const lost = testOf({ detail: accepted })
    const delayed = testOf({ detail: { ...accepted, dsn_words: '452 full' } })
    const evidence = new Map([
      ['t1', lost],
      ['t2', delayed],
    ])
    const votes = [voteOf(lost), voteOf(delayed, { probe_id: 'p2', test_id: 't2' })]
    expect(shownCause(votes, evidence, 600)).toMatchObject({
      place: 'deferred',
      text: 'incoming mail delayed: 452 full',
    })
  })

  it.each([
    ['probe_unproven', 'probe not verified: '],
    ['fails_widely', 'probe may be faulty: '],
    ['never_passed_greylisting', 'probe may be greylisted: '],
  ] as const)(
    "is stated to be on our side if no probe's result counts, whatever it saw: %s",
    (reason, ours) => {
      for (const [, , place, given, seen] of cases) {
        const test = testOf(given)
        const told = shownCause([voteOf(test, { vote: 'abstain', reason })], new Map([['t1', test]]), 600)
        expect(told).toEqual({
          outcome: test.outcome,
          place: 'our_side',
          text: place === 'our_side' ? seen : ours + seen,
        })
      }
    },
  )

  it('is on our side if the probe has no self-check when the confirmation round times out', () => {
    const test = testOf({ outcome: 'unreachable', detail: { stage: 'connect', mx: 'mx.example' } })
    const votes = [voteOf(test, { vote: 'missing', reason: 'awaiting_proof' })]
    expect(shownCause(votes, new Map([['t1', test]]), 600)).toEqual({
      outcome: 'unreachable',
      place: 'our_side',
      text: 'probe not verified: no connection to mx.example',
    })
  })

  it('is unknown without a result, and generic if its test is no longer stored', () => {
    expect(shownCause([], new Map(), 600)).toEqual({
      outcome: 'no_data',
      place: null,
      text: 'no results from any probe',
    })
    expect(shownCause([], new Map(), 600, ['eu'])).toMatchObject({
      outcome: 'no_data',
      text: 'only eu reporting, too few for a quorum: add a location',
    })
    expect(shownCause([voteOf(testOf({ outcome: 'refused' }))], new Map(), 600)).toEqual({
      outcome: 'refused',
      place: 'refused',
      text: 'incoming mail rejected',
    })
  })
})

describe('the cause in an SMS', () => {
  const hosts = [
    'mx.example',
    'contoso-com.mail.protection.outlook.com',
    `${'mail-gateway.'.repeat(18)}example`,
  ]
  const names = ['Acme', 'Head office of the Example Company, second building']
  const regions = [
    'ap-northeast',
    'ap-southeast',
    'eu-central',
    'eu-west',
    'me-south',
    'sa-east',
    'us-east',
    'us-west',
  ]
  const splits = [8, 2, 5].map((count) => ({
    failing_regions: regions.slice(0, count),
    passing_regions: regions.slice(count),
  }))
  const settings = hosts.flatMap((mx) =>
    names.flatMap((monitor_name) => splits.map((split) => ({ mx, monitor_name, ...split }))),
  )
  const alerts: [string, (facts: NotificationFacts) => Alert, Partial<VoteView>][] = [
    ['DOWN', (facts) => ({ ...facts, type: 'down' }), {}],
    ['UNSTABLE', (facts) => ({ ...facts, type: 'down', flapping: true }), {}],
    ['WAS DOWN', (facts) => ({ ...facts, type: 'past', ended_ms: (23 * 60 + 59) * 60_000 }), {}],
    ['UNCONFIRMED', (facts) => ({ ...facts, type: 'unconfirmed' }), {}],
    [
      'UNCONFIRMED',
      (facts) => ({ ...facts, type: 'unconfirmed' }),
      { vote: 'abstain', reason: 'probe_unproven' },
    ],
  ]
  const factsOf = (test: TestEvidence, changes: Partial<VoteView> = {}): NotificationFacts => {
    const cause = describeCause([voteOf(test, changes)], new Map([['t1', test]]), 600)
    return {
      monitor_name: 'Acme',
      code: 'K7QX',
      cause: cause.text,
      brief: causeBrief(cause.facts),
      since_ms: 0,
      now_ms: 0,
      failing_regions: ['eu', 'us'],
      passing_regions: [],
      location_count: 2,
      flapping: false,
    }
  }
  const spoken = cases.flatMap(([name, , , given]) => {
    const { response: words = null, cause } = classify(testOf(given)) ?? {}
    // The SMS of a blocked forward has the remedy instead.
    return words === null || cause === 'forward_blocked' ? [] : [{ name, given, words }]
  })

  it.each(alerts)('%s has a whole cause, however long the rest is', (word, alertOf, changes) => {
    for (const { given } of spoken) {
      for (const { mx, ...setting } of settings) {
        const facts = factsOf(testOf({ ...given, detail: { ...given.detail, mx } }), changes)
        const sms = smsText(alertOf({ ...facts, ...setting }))
        expect(
          facts.brief?.forms.some((form) => sms.includes(`: ${form}`)),
          sms,
        ).toBe(true)
        expect(sms.startsWith(`${word} `)).toBe(true)
        expect(sms).toMatch(/ Code K7QX$/)
        expect(septets(sms)).toBeLessThanOrEqual(160)
      }
    }
  })

  it.each(spoken)('quotes the server response where there is room: $name', ({ given, words }) => {
    expect(smsText({ ...factsOf(testOf(given)), type: 'down' })).toContain(words.slice(0, 10))
  })

  it('omits the server name with the longest response, and includes it with a short one', () => {
    const smsOf = (server_words: string) => {
      const test = testOf({ outcome: 'refused', detail: { server_words, mx: 'mx.example' } })
      return smsText({ ...factsOf(test), type: 'down' })
    }
    expect(smsOf('554 5.7.1 Access denied')).toBe(
      'DOWN Acme: mail rejected: "554 5.7.1 Access denied" (mx.example). Seen by 2 of 2 locations (eu, us). Since 00:00 UTC. Ack Code K7QX',
    )
    expect(
      smsOf(
        `550 5.1.1 The email account that you tried to reach does not exist. ${'Please check it. '.repeat(9)}`,
      ),
    ).toBe(
      'DOWN Acme: test address vanished, other mail may work: "550 5.1.1 The email account that you tried...". Seen by 2 of 2 locations. Since 00:00 UTC. Ack Code K7QX',
    )
  })
})
