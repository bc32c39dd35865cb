/** The sentences here are those of released versions. They stay as they are when today's are reworded. */
import { describe, expect, test } from 'vitest'
import type { ResultDetail } from '../../../common/wire/results.ts'
import {
  type Cause,
  causeFactsOf,
  isRelayCap,
  withoutDoubt,
} from '../../../coordinator/core/incidents/cause.ts'
import type { CauseCode } from '../../../coordinator/core/incidents/cause-facts.ts'
import { causeText } from '../../../coordinator/core/incidents/cause-text.ts'
import {
  inboxSourceOf,
  releasedCauseFacts,
  releasedCreation,
  withReasonCode,
} from '../../../coordinator/core/text/released-wording.ts'

describe('a result', () => {
  test.each([
    ['The connection failed: connect ECONNREFUSED 192.0.2.1:25.', 'connection_refused'],
    ['The connection failed: read ECONNRESET.', 'connection_reset'],
    ['The connection failed: connect EHOSTUNREACH 192.0.2.1:25.', 'no_route'],
    ['192.0.2.1 port 25 did not answer within 30 s. Also tried: mx2 ECONNREFUSED', 'timed_out'],
    ['The server did not finish within 9.5 s.', 'timed_out'],
    ['The first delivery attempt was still in progress when the test timed out.', 'timed_out'],
    ['The timeout is too short: the server began its greeting', 'greeting_unfinished'],
    // As probes of 0.1 and 0.2 put it.
    ['The mail was not accepted within 60 s.', 'timed_out'],
    ['The server was not done within 9.5 s.', 'timed_out'],
    ['The connection failed: connect EMFILE.', 'session_failed'],
  ])('"%s" is %s', (reason, code) => expect(withReasonCode('unreachable', { reason }).reason_code).toBe(code))

  test('that was skipped at the relay cap names the cap', () => {
    const reason = 'This customer has used its 60 relayed messages an hour. Use longer intervals.'
    expect(withReasonCode('not_run', { reason })).toEqual({
      reason,
      reason_code: 'relay_cap',
      relay_per_hour: 60,
    })
  })

  test('with a code is taken at its code, whatever its sentence says', () => {
    const detail: ResultDetail = { reason: 'ECONNREFUSED within 3 s', reason_code: 'session_failed' }
    expect(withReasonCode('unreachable', detail)).toEqual(detail)
  })
})

test.each([
  [
    { inbox_detail: 'reading INBOX at imap.example (polling: no IDLE)' },
    { kind: 'mailbox', host: 'imap.example' },
  ],
  [{ inbox_detail: 'listening on :: port 25' }, { kind: 'listener' }],
  [{ inbox_detail: 'login failed' }, null],
  [{ inbox_detail: 'reading INBOX at imap.example failed', inbox_source: null }, null],
  [null, null],
])('the inbox of the health report %j is %j', (health, source) =>
  expect(inboxSourceOf(health)).toEqual(source),
)

describe('a stored cause', () => {
  const stored = (text: string): Cause => ({ outcome: 'not_run', place: 'our_side', text })

  test.each([
    'probe not verified: ',
    'probe may be faulty: ',
    'probe may be greylisted: ',
    'responder may not know probe: ',
    'our probe unproven: ',
    'our probe fails widely: ',
    'our probe perhaps greylisted: ',
    '',
  ])('can be worded without the doubt %j', (doubt) =>
    expect(causeText(withoutDoubt(stored(`${doubt}mail rejected: 550 no`)))).toBe('mail rejected: 550 no'),
  )

  test.each([
    ['tests skipped at the relay cap of 6 messages an hour', { code: 'relay_cap', relay_per_hour: 6 }],
    ['connection refused by mx1', { code: 'no_connection', reason_code: 'connection_refused', host: 'mx1' }],
    [
      'probe may be faulty: outgoing: no route to mx1',
      {
        code: 'no_connection',
        doubt: 'may_be_faulty',
        direction: 'outgoing',
        reason_code: 'no_route',
        host: 'mx1',
      },
    ],
    ['mail bounced: 550 no', { code: 'verbatim', reason: 'mail bounced: 550 no' }],
  ])('"%s" has its facts', (text, facts) => expect(releasedCauseFacts(text)).toEqual(facts))

  test('with facts is taken at its facts, whatever its sentence says', () => {
    expect(isRelayCap({ ...stored('Lorem ipsum'), facts: { code: 'relay_cap' } })).toBe(true)
    const misleading = stored('tests skipped at the relay cap of 6 messages an hour')
    expect(isRelayCap({ ...misleading, facts: { code: 'not_run' } })).toBe(false)
  })

  test('keeps its sentence if its code is from a later version', () => {
    const cause = { ...stored('mail was eaten'), facts: { code: 'eaten' as CauseCode } }
    expect(causeText(causeFactsOf(cause))).toBe('mail was eaten')
  })
})

test.each([
  ['customer Acme', 'customer'],
  ['escalation policy Acme', 'escalation policy'],
  ['monitor MX acme.example', 'monitor'],
])('the import label "%s" is a %s', (label, type) => expect(releasedCreation(label).type).toBe(type))
