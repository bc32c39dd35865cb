import { describe, expect, test } from 'vitest'
import type { Outcome } from '../../../common/wire/results.ts'
import {
  healthDuring,
  type NewestReturn,
  type OtherFailure,
  type OwnTest,
  referenceAnswers,
  type SelfCheck,
} from '../../../coordinator/core/fleet/probe-health.ts'
import { type SelfCheckCase, selfCheckCases } from '../../support/evaluation/self-check-cases.ts'

/** Mutants refer to these tests by their full names. */
const named = selfCheckCases.map((known): [string, SelfCheckCase] => [known.what, known])
const upMs = 7_000_000
const own = (outcome: OwnTest['outcome'], seconds: number): OwnTest => ({
  outcome,
  stage: null,
  mx: 'mx.customer.example',
  boot_id: 'boot',
  started_uptime_ms: upMs,
  finished_uptime_ms: upMs + seconds * 1000,
})
const tripsOf = ({
  trips,
  elsewhereAtS,
  toCustomerAtS,
}: Pick<SelfCheckCase, 'trips' | 'elsewhereAtS' | 'toCustomerAtS'>) => {
  const besideOf = (atS: number): string[] => {
    const isThen = (otherAtS: number | undefined) => otherAtS !== undefined && Math.abs(otherAtS - atS) <= 1
    return [
      ...(isThen(elsewhereAtS) ? ['other.example'] : []),
      ...(isThen(toCustomerAtS) ? ['customer.example'] : []),
    ]
  }
  return trips.map(
    ({ to, atS, lost }): SelfCheck => ({
      reference: `echo@${to}.example`,
      domain: `${to}.example`,
      boot_id: 'boot',
      started_uptime_ms: upMs + atS * 1000,
      outcome: lost === undefined ? 'ok' : lost === true ? 'timeout' : lost,
      beside: lost === undefined ? [] : besideOf(atS),
      reached: null,
      dead: to === 'dead',
    }),
  )
}
const customer = { domain: 'customer.example', system: 'customer.example' }
const besideOf = (ran: OwnTest, known: Parameters<typeof tripsOf>[0], returns: NewestReturn[] = []) =>
  healthDuring(ran, { selfChecks: tripsOf(known), returns, failures: [] }, customer)

describe('the self-checks around a test', () => {
  test.each(named)('%s', (_, { doubted, proved, outcome = 'timeout', ...known }) => {
    expect(besideOf(own(outcome, 600), known)).toEqual({ doubted, proved, proved_since: false })
  })

  test('cast no doubt on an immediate failure if they are sent after it', () => {
    expect(besideOf(own('dns', 16), { trips: [{ to: 'a', atS: 17, lost: 'unreachable' }] }).doubted).toBe(
      false,
    )
    expect(besideOf(own('dns', 16), { trips: [{ to: 'a', atS: 16, lost: 'unreachable' }] }).doubted).toBe(
      true,
    )
  })

  test.each(['another boot', null])(
    'from another boot do not count, and a test with boot id %j has none',
    (boot_id) => {
      const selfChecks: Parameters<typeof tripsOf>[0] = {
        trips: [
          { to: 'a', atS: 10, lost: true },
          { to: 'a', atS: 17 },
        ],
      }
      const newest = {
        domain: 'other.example',
        boot_id: 'boot',
        started_uptime_ms: upMs + 900_000,
        reached: null,
      }
      const nothing = { doubted: false, proved: false, proved_since: false }
      expect(besideOf({ ...own('timeout', 60), boot_id }, selfChecks, [newest])).toEqual(nothing)
    },
  )

  test.each(['ok', 'slow'] as const)('are not needed if the message came back (%s)', (outcome) => {
    const selfChecks: Parameters<typeof tripsOf>[0] = {
      trips: [
        { to: 'a', atS: 10, lost: true },
        { to: 'a', atS: 17 },
      ],
    }
    expect(besideOf(own(outcome, 60), selfChecks)).toEqual({
      doubted: false,
      proved: false,
      proved_since: false,
    })
  })
})

describe('a reply that has arrived since', () => {
  const returned = (atS: number, changes: Partial<NewestReturn> = {}): NewestReturn => ({
    domain: 'other.example',
    boot_id: 'boot',
    started_uptime_ms: upMs + atS * 1000,
    reached: null,
    ...changes,
  })
  test.each<[string, NewestReturn, boolean]>([
    ['and was sent with the test proves', returned(0), true],
    ['and was sent long after it does too', returned(90_000), true],
    ['and was sent before proves nothing of it', returned(-0.001), false],
    ["from the customer's own domain proves nothing", returned(10, { domain: 'customer.example' }), false],
    [
      'under another boot proves nothing, whatever its uptime',
      returned(10, { boot_id: 'another boot' }),
      false,
    ],
  ])('%s', (_, newest, proved_since) => {
    expect(besideOf(own('timeout', 600), { trips: [] }, [newest])).toEqual({
      doubted: false,
      proved: false,
      proved_since,
    })
  })
})

describe('the evidence that a failing test needs depends on its outcome', () => {
  const trip = (outcome: Outcome, changes: Partial<SelfCheck> = {}): SelfCheck => ({
    reference: 'echo@a.example',
    domain: 'a.example',
    boot_id: 'boot',
    started_uptime_ms: upMs + 1000,
    outcome,
    beside: [],
    reached: null,
    dead: false,
    ...changes,
  })
  const failure = (outcome: Outcome, domain = 'other.example'): OtherFailure => ({
    domain,
    boot_id: 'boot',
    started_uptime_ms: upMs + 1000,
    outcome,
    port: null,
  })
  const isBelieved = (
    ran: OwnTest,
    selfChecks: SelfCheck[],
    failures: OtherFailure[] = [],
    system = customer.system,
  ) => {
    const { doubted, proved, proved_since } = healthDuring(
      ran,
      { selfChecks, returns: [], failures },
      { ...customer, system },
    )
    return !doubted && (proved || proved_since)
  }
  const at = (stage: string): OwnTest => ({ ...own('unreachable', 600), stage })

  test.each<[string, OwnTest]>([
    ['a refusal', own('refused', 1)],
    ['a deferral', own('deferred', 600)],
    ['a bounce', own('bounced', 5)],
    ['a mail without a stamp', own('echo', 600)],
    ['a dialogue that broke off after EHLO', at('rcpt')],
  ])('%s counts by itself, even if every reference server is down', (_, ran) => {
    expect(isBelieved(ran, [])).toBe(true)
    expect(isBelieved(ran, [trip('timeout', { dead: true })])).toBe(true)
  })

  test('a lost self-check to a reference server given by address is no evidence about DNS', () => {
    const byAddress = trip('timeout', { reference: 'echo@b.example', domain: 'b.example', reached: ['ehlo'] })
    const byName = trip('ok', { started_uptime_ms: upMs + 30_000, reached: ['lookup', 'ehlo'] })
    expect(isBelieved(own('dns', 60), [byAddress, byName])).toBe(true)
    expect(isBelieved(own('dns', 60), [byAddress])).toBe(false)
  })

  test.each<[string, SelfCheck[], OtherFailure[], boolean]>([
    ['the only other mail system said no as well', [trip('refused')], [], false],
    ['one put us off and one refused', [trip('deferred'), trip('refused')], [], false],
    ['another monitor met a refusal too', [], [failure('refused')], false],
    ['another refused, and one took the mail', [trip('refused'), trip('timeout')], [], true],
    ['another did not answer at all: that is another trouble', [trip('unreachable')], [], true],
    ['a reference that nobody had an answer from said no', [trip('refused', { dead: true })], [], true],
  ])('a rejection, where %s', (_, selfChecks, failures, believed) => {
    expect(isBelieved(own('refused', 1), selfChecks, failures)).toBe(believed)
  })

  test('rejections by one provider for several domains cast no doubt on each other', () => {
    expect(
      isBelieved(own('refused', 1), [], [failure('refused', 'provider.example')], 'provider.example'),
    ).toBe(true)
  })

  test.each<[string, OwnTest, SelfCheck['reached'], boolean]>([
    ['no connection', own('unreachable', 600), ['lookup', 'ehlo'], true],
    ['no greeting', at('banner'), ['lookup', 'ehlo'], true],
    ['no mail server in DNS', { ...own('dns', 600), mx: null }, ['lookup', 'ehlo'], true],
    [
      'no mail server in DNS, and the other was named by its address',
      { ...own('dns', 600), mx: null },
      ['ehlo'],
      false,
    ],
    [
      'no connection to an address, and the other was named by one too',
      { ...at('connect'), mx: '192.0.2.7' },
      ['ehlo'],
      true,
    ],
    ['no connection, and the other did not get past EHLO either', at('connect'), ['lookup'], false],
    ['no TLS', own('tls', 600), ['lookup', 'ehlo', 'verified_tls'], true],
    [
      'no TLS, and the other had a certificate that nobody vouches for',
      own('tls', 600),
      ['lookup', 'ehlo'],
      false,
    ],
    ['a mail that did not come back', own('timeout', 600), ['lookup', 'ehlo', 'verified_tls'], false],
  ])('%s', (_, ran, reached, believed) => {
    // The message was accepted but never answered, which shows that sending works but not receiving.
    expect(isBelieved(ran, [trip('timeout', { reached })])).toBe(believed)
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
