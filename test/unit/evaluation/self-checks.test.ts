/** The table of steps, and the rule that decides from it whether a failure counts. */
import { describe, expect, test } from 'vitest'
import type { Outcome } from '../../../common/wire/results.ts'
import {
  type FailedTestContext,
  type NewestReturn,
  noOtherTests,
  type OtherFailure,
  type OwnTest,
  type ProbeRecord,
  probeRecordOf,
  type SelfCheck,
} from '../../../coordinator/core/evaluation/self-checks/record.ts'
import { referenceAnswers } from '../../../coordinator/core/evaluation/self-checks/references.ts'
import { asKnownAtTheTime, weighFailure } from '../../../coordinator/core/evaluation/self-checks/rule.ts'
import { readSteps } from '../../../coordinator/core/evaluation/self-checks/table.ts'
import { type Impairment, pastAfter } from '../../../coordinator/core/fleet/impairments.ts'
import { type SelfCheckCase, selfCheckCases } from '../../support/evaluation/self-check-cases.ts'
import { decidingStep } from '../../support/evaluation/steps.ts'

const startMs = 7_000_000
const at = (seconds: number) => ({ boot_id: 'boot', started_uptime_ms: startMs + seconds * 1000 })
const domain = 'customer.example'
const roundTrip: FailedTestContext['monitor'] = {
  kind: 'roundtrip',
  target: { address: `scout@${domain}` },
  domain,
  port: null,
  trouble_since_ms: startMs - 600_000,
}
const imap = {
  ...roundTrip,
  kind: 'imap',
  target: { host: `mx.${domain}`, port: 993 },
  port: 993,
} as FailedTestContext['monitor']

/** It ran for 600 s. */
const failed = (outcome: Outcome, changes: Partial<OwnTest> = {}): OwnTest => ({
  outcome,
  stage: null,
  mx: `mx.${domain}`,
  address: '192.0.2.1',
  ...at(0),
  finished_uptime_ms: startMs + 600_000,
  started_ms: startMs,
  finished_ms: startMs + 600_000,
  ...changes,
})
const stepsOf = (test: OwnTest, record: Partial<ProbeRecord> = {}, monitor = roundTrip) =>
  readSteps({ test, monitor, record: { ...noOtherTests, impaired: [], peer_message_ms: 0, ...record } })
const weightOf = (...given: Parameters<typeof stepsOf>) => weighFailure(stepsOf(...given))

const selfCheck = (outcome: Outcome, changes: Partial<SelfCheck> = {}): SelfCheck => ({
  reference: 'echo@a.example',
  domain: 'a.example',
  ...at(1),
  outcome,
  beside: [],
  reached: null,
  dead: false,
  ...changes,
})
const returned = (atS: number, changes: Partial<NewestReturn> = {}): NewestReturn => ({
  domain: 'other.example',
  ...at(atS),
  reached: null,
  ...changes,
})
const otherFailure = (outcome: Outcome, changes: Partial<OtherFailure> = {}): OtherFailure => ({
  domain: 'other.example',
  address: '192.0.2.2',
  ...at(1),
  outcome,
  port: null,
  ...changes,
})

function selfChecksOf({ trips, elsewhereAtS, toCustomerAtS }: SelfCheckCase): SelfCheck[] {
  const isThen = (atS: number, otherAtS = Number.NaN) => Math.abs(otherAtS - atS) <= 1
  return trips.map(({ to, atS, lost }) =>
    selfCheck(lost === undefined ? 'ok' : lost === true ? 'timeout' : lost, {
      reference: `echo@${to}.example`,
      domain: `${to}.example`,
      ...at(atS),
      beside: [
        ...(lost && isThen(atS, elsewhereAtS) ? ['other.example'] : []),
        ...(lost && isThen(atS, toCustomerAtS) ? [domain] : []),
      ],
      dead: to === 'dead',
    }),
  )
}

describe('the self-checks around a test', () => {
  // Mutants refer to these tests by their full names.
  test.each(selfCheckCases.map((known) => [known.what, known] as const))('%s', (_, known) => {
    const steps = stepsOf(failed(known.outcome ?? 'timeout'), { selfChecks: selfChecksOf(known) })
    expect(steps.at(-1)?.state).toBe(known.state)
  })

  test.each([
    [17, 'unknown'],
    [16, 'broken'],
  ])('one that fails at %i s leaves the resolver of a test that ended at 16 s %s', (atS, state) => {
    const test = failed('dns', { finished_uptime_ms: startMs + 16_000 })
    expect(stepsOf(test, { selfChecks: [selfCheck('unreachable', at(atS))] }).at(-1)?.state).toBe(state)
  })

  test.each(['another boot', null])('say nothing about a test with boot id %j', (boot_id) => {
    const record = { selfChecks: [selfCheck('timeout'), selfCheck('ok', at(17))], returns: [returned(900)] }
    expect(decidingStep(stepsOf(failed('timeout', { boot_id }), record))).toBe('inbox unknown none')
  })

  test('a lost self-check to a reference server given by address is no evidence about DNS', () => {
    const byAddress = selfCheck('timeout', { reference: 'echo@b.example', reached: ['ehlo'] })
    const byName = selfCheck('ok', { ...at(30), reached: ['lookup', 'ehlo'] })
    expect(weightOf(failed('dns'), { selfChecks: [byAddress, byName] })).toBe('counts')
    expect(weightOf(failed('dns'), { selfChecks: [byAddress] })).toBe('unproven')
  })

  test.each<[string, OwnTest, SelfCheck['reached'], string]>([
    ['no connection', failed('unreachable'), ['lookup', 'ehlo'], 'counts'],
    ['no greeting', failed('unreachable', { stage: 'banner' }), ['lookup', 'ehlo'], 'counts'],
    ['no connection to an address', failed('unreachable', { mx: '192.0.2.7' }), ['ehlo'], 'counts'],
    ['no connection and no server found', failed('unreachable', { mx: null }), ['ehlo'], 'unproven'],
    ['no connection, as the reference', failed('unreachable'), ['lookup'], 'unproven'],
    ['no TLS', failed('tls'), ['lookup', 'ehlo', 'verified_tls'], 'counts'],
    ['no TLS, and no trust in the reference', failed('tls'), ['lookup', 'ehlo'], 'unproven'],
    ['no reply', failed('timeout'), ['lookup', 'ehlo', 'verified_tls'], 'unproven'],
  ])('one that was accepted and lost, beside %s', (_, ran, reached, weight) => {
    expect(weightOf(ran, { selfChecks: [selfCheck('timeout', { reached })] })).toBe(weight)
  })

  test.each<[string, Parameters<typeof referenceAnswers>[0], boolean | null]>([
    ['returned a mail', { outcome: 'ok', beside: [] }, true],
    ['sent it back without a stamp', { outcome: 'echo', beside: [] }, true],
    ['lost one while other mail came back', { outcome: 'timeout', beside: ['other.example'] }, false],
    ['lost one, and nobody knows whose fault it was', { outcome: 'timeout', beside: [] }, null],
  ])('a reference server that %s', (_, told, answers) => {
    expect(referenceAnswers(told)).toBe(answers)
  })
})

describe('a reply that has arrived since', () => {
  test.each<[string, NewestReturn, string]>([
    ['and was sent with the test proves', returned(0), 'counts'],
    ['and was sent long after it does too', returned(90_000), 'counts'],
    ['and was sent before proves nothing of it', returned(-0.001), 'unproven'],
    ["from the customer's own domain proves nothing", returned(10, { domain }), 'unproven'],
    ['under another boot proves nothing', returned(10, { boot_id: 'another boot' }), 'unproven'],
  ])('%s', (_, newest, weight) => {
    expect(weightOf(failed('timeout'), { returns: [newest] })).toBe(weight)
  })

  test('is no evidence once the peers have stopped, or for a past outage', () => {
    const returns = [returned(10)]
    expect(weightOf(failed('timeout', { peer_check: 'stopped' }), { returns })).toBe('unproven')
    expect(weighFailure(asKnownAtTheTime(stepsOf(failed('timeout'), { returns })))).toBe('unproven')
  })
})

describe('a dead reference server costs nothing', () => {
  const mailbox = { ...roundTrip, kind: 'mailbox' } as FailedTestContext['monitor']
  const forward = { ...roundTrip, kind: 'forward' } as FailedTestContext['monitor']
  test.each<[string, OwnTest, FailedTestContext['monitor'], string]>([
    ['a rejection', failed('refused', { stage: 'rcpt' }), roundTrip, 'sender works none'],
    ['a message without a timestamp', failed('echo'), roundTrip, 'port_25 works answer'],
    ['a session that broke off', failed('unreachable', { stage: 'rcpt' }), roundTrip, 'port_25 works answer'],
    ['no such name', failed('dns', { reason_code: 'no_such_server' }), roundTrip, 'resolving works answer'],
    ['silent DNS', failed('dns', { network_ok: true }), roundTrip, 'resolving works control_lookup'],
    ['a TLS error', failed('tls'), roundTrip, 'tls works answer'],
    ['a silent port 993', failed('unreachable', { network_ok: true }), imap, 'port works control_lookup'],
    ['a silent port 25', failed('unreachable', { peer_check: 'passed' }), roundTrip, 'port_25 works peer'],
    ['no reply', failed('timeout', { peer_check: 'passed' }), roundTrip, 'inbox works peer'],
    ['no reply through a relay', failed('timeout', { relay: 'r' }), roundTrip, 'inbox works control_message'],
    ['an empty mailbox', failed('timeout'), mailbox, 'mailbox works answer'],
    ['no forward', failed('timeout'), forward, 'forward_mailbox works control_message'],
  ])('%s', (_, ran, monitor, step) => {
    const selfChecks = [selfCheck('dns', { reached: [], dead: ran.outcome === 'dns' })]
    expect(decidingStep(stepsOf(ran, { selfChecks }, monitor))).toBe(step)
  })

  test("but reading a mailbox says nothing about the probe's inbox, nor a look-up about port 25", () => {
    expect(weightOf(failed('timeout', { direction: 'outgoing' }), {}, mailbox)).toBe('unproven')
    expect(weightOf(failed('unreachable', { network_ok: true }))).toBe('unproven')
  })
})

describe('failures at other servers', () => {
  const refused = otherFailure('refused')
  test.each<[string, Partial<ProbeRecord>, string]>([
    ['another server rejects too', { failures: [refused] }, 'unproven'],
    ['the only reference defers', { selfChecks: [selfCheck('deferred')] }, 'unproven'],
    ['a dead reference rejects', { selfChecks: [selfCheck('refused', { dead: true })] }, 'counts'],
    [
      'a third one fails in another way',
      { failures: [refused], selfChecks: [selfCheck('timeout')] },
      'counts',
    ],
    ['the other has the same address', { failures: [{ ...refused, address: '192.0.2.1' }] }, 'counts'],
    ['the other was down before', { failures: [{ ...refused, incident_since_ms: 0 }] }, 'counts'],
    ['the other is a service', { failures: [{ ...refused, port: 587 }] }, 'counts'],
    ['a test has got through since', { failures: [refused], returns: [returned(5)] }, 'counts'],
    ["a peer's message has got through since", { failures: [refused], peer_message_ms: startMs }, 'counts'],
    ['one got through before', { failures: [refused], peer_message_ms: startMs - 1 }, 'unproven'],
  ])('a rejection, where %s', (_, record, weight) => {
    expect(weightOf(failed('refused'), record)).toBe(weight)
  })

  test('one provider is one witness, whatever its names and addresses', () => {
    const failures = [otherFailure('deferred', { domain: 'google.com' })]
    expect(weightOf(failed('deferred', { mx: 'alt1.aspmx.l.google.com' }), { failures })).toBe('counts')
  })

  test('bounces speak against the probe only if they name their servers', () => {
    const failures = [otherFailure('bounced')]
    expect(weightOf(failed('bounced'), { failures })).toBe('unproven')
    expect(weightOf(failed('bounced', { address: null }), { failures })).toBe('counts')
    expect(weightOf(failed('bounced'), { failures: [otherFailure('bounced', { address: null })] })).toBe(
      'counts',
    )
  })

  test('are ruled out by locations that agree, but never by a second test', () => {
    const steps = stepsOf(failed('refused'), { failures: [refused] })
    expect([
      weighFailure(steps, { locations_agree: true }),
      weighFailure(steps, { may_repeat: true }),
    ]).toEqual(['counts', 'unproven'])
  })

  test('are not ruled out by locations that agree in silence', () => {
    const steps = stepsOf(failed('timeout'), { failures: [otherFailure('timeout')] })
    expect(weighFailure(steps, { locations_agree: true, may_repeat: true })).toBe('unproven')
  })

  test("a service's port is suspect until it answers elsewhere, although mail comes back", () => {
    const record = { failures: [otherFailure('unreachable', { port: 993 })], returns: [returned(5)] }
    const silent = failed('unreachable', { network_ok: true })
    expect(weighFailure(stepsOf(silent, record, imap), { may_repeat: true })).toBe('if_repeated')
    expect(weightOf(silent, { ...record, greetings: [{ ...returned(9), port: 993 }] }, imap)).toBe('counts')
  })

  test('logins that fail at two servers count', () => {
    expect(weightOf(failed('auth'), { failures: [otherFailure('auth', { port: 993 })] }, imap)).toBe('counts')
  })
})

test.each(['stopped', 'unanswered'] as const)(
  'with peers %s, a relay shows nothing about port 25',
  (peer_check) => {
    const smtp = { ...imap, kind: 'smtp', target: { host: `mx.${domain}`, port: 25 }, port: 25 } as const
    const silent = failed('unreachable', { network_ok: true, peer_check })
    const passes = { selfChecks: [selfCheck('ok', { reached: ['lookup', 'ehlo'] })], returns: [returned(9)] }
    const weights = [false, true].map((has_relay) =>
      weightOf(silent, { ...passes, has_relay }, smtp as FailedTestContext['monitor']),
    )
    expect(weights).toEqual(['counts', 'unproven'])
  },
)

describe('an impairment', () => {
  const during = (code: Impairment) => ({ impaired: [{ code, noticed_ms: startMs + 1, until_ms: null }] })
  test.each<[Impairment, OwnTest, string]>([
    ['return_domain_missing', failed('refused', { stage: 'rcpt' }), 'void'],
    ['return_domain_missing', failed('blocked', { stage: 'mail' }), 'void'],
    ['return_domain_missing', failed('bounced'), 'void'],
    ['return_domain_missing', failed('deferred', { stage: 'banner' }), 'counts'],
    ['return_domain_missing', failed('unreachable', { peer_check: 'passed' }), 'counts'],
    ['port_25_blocked', failed('unreachable'), 'void'],
    ['port_25_blocked', failed('refused'), 'counts'],
    ['inbox_unreachable', failed('timeout'), 'void'],
    ['inbox_unreachable', failed('timeout', { peer_check: 'passed' }), 'counts'],
    ['runs_twice', failed('timeout', { peer_check: 'passed' }), 'void'],
    ['clock_wrong', failed('tls'), 'void'],
  ])('%s, case %#', (code, ran, weight) => {
    expect(weighFailure(stepsOf(ran, during(code)), { may_repeat: true, locations_agree: true })).toBe(weight)
  })

  test('of the sender does not concern a server that still took mail an hour later', () => {
    const impaired = [{ code: 'return_domain_missing', noticed_ms: 0, until_ms: null } as const]
    const steps = stepsOf(failed('deferred', { stage: 'rcpt' }), { impaired })
    expect([3_500_000, 3_700_000].map((passed_ms) => weighFailure(steps, { passed_ms }))).toEqual([
      'void',
      'counts',
    ])
  })

  test('of the sender does not concern a session that named none', () => {
    const smtp = { ...imap, kind: 'smtp' } as FailedTestContext['monitor']
    const record = during('return_domain_missing')
    expect(weightOf(failed('deferred', { stage: 'ehlo' }), record, smtp)).toBe('counts')
    expect(weightOf(failed('deferred', { stage: 'starttls' }), record)).toBe('counts')
  })

  test('that only the result names, because it ended before a coordinator ran', () => {
    expect(weightOf(failed('refused', { stage: 'rcpt', reason_code: 'own_domain_missing' }))).toBe('void')
  })

  test.each([
    ['before', 900, 'void'],
    ['after', 5, 'if_repeated'],
  ])('that the probe reports with the result, its last mail having come %s it', (_, mail_ago_s, weight) => {
    const health = { return_domain_missing_s: 60, traffic: { mail_ago_s, port_25_ago_s: 5 } }
    const report = { impairments: [], seen: {}, past: [], health, health_ms: startMs + 600_000 }
    expect(
      weighFailure(stepsOf(failed('timeout'), probeRecordOf(noOtherTests, report)), { may_repeat: true }),
    ).toBe(weight)
  })

  test.each([
    ['began after the test', startMs + 600_001, startMs + 900_000, 'if_repeated'],
    ['ended during the test', startMs - 900_000, startMs, 'void'],
    ['ended before the test', startMs - 900_000, startMs - 1, 'if_repeated'],
  ])('that %s, and is over when the result arrives', (_, fromMs, untilMs, weight) => {
    const past = pastAfter(
      { impairments: ['inbox_failing'], seen: { inbox_failing: fromMs }, past: [] },
      [],
      untilMs,
    )
    const record = probeRecordOf(noOtherTests, { impairments: [], seen: {}, past, health: {}, health_ms: 0 })
    expect(weighFailure(stepsOf(failed('timeout'), record), { may_repeat: true })).toBe(weight)
  })
})
