/** A maximum time to alert is stated only while somebody would be notified within it. */

import { describe, expect, it } from 'vitest'

import {
  canSelfCheck,
  type Installation,
  type Reach,
  type TimedLocation,
  timeToAlert,
} from '../../../coordinator/core/monitors/time-to-alert/time-to-alert.ts'
import { inbox } from '../../support/evaluation/steps.ts'
import { sampleRules } from '../../support/samples/sample-settings.ts'

const timing = { ...sampleRules, vantages: 2 }
const monitor = { ...timing, pending: false }
const trip = (reference: string, returned = true) => ({
  reference,
  domain: reference.split('@')[1] ?? '',
  returned,
})
const reference = 'scout@reference.example'
const location = (region: string, changes: Partial<TimedLocation> = {}): TimedLocation => ({
  start_ms: region === 'eu' ? 0 : 600_000,
  domain: { region, asn: null, return_domain: `${region}.probe.example` },
  lost: false,
  verdict: 'pass',
  steps: inbox.works,
  ...changes,
})
const both = [location('eu'), location('us')]
const atOnce: Reach = [{ after_s: 0, has_phone: true }]
const backing: Installation = {
  sms: 'gateway',
  without_account: [],
  has_other_channels: false,
  references: [reference],
  watched_domains: 1,
  evaluation_lag_s: 0,
}
const boundS = 600 + 600 + 630 + 30

describe("a monitor's maximum time to alert", () => {
  it.each<[string, Parameters<typeof timeToAlert>, number | null, string[]]>([
    ['all is there', [monitor, both, atOnce, backing], boundS, []],
    ['evaluation keeps up', [monitor, both, atOnce, { ...backing, evaluation_lag_s: 2 }], boundS, []],
    ['evaluation is behind', [monitor, both, atOnce, { ...backing, evaluation_lag_s: 9.5 }], boundS + 20, []],
    ['a person watches the terminal', [monitor, both, atOnce, { ...backing, sms: 'terminal' }], boundS, []],
    [
      'the console is the only gateway',
      [monitor, both, atOnce, { ...backing, sms: 'console' }],
      null,
      ['gateway'],
    ],
    [
      'no gateway takes messages',
      [monitor, both, atOnce, { ...backing, sms: 'failing' }],
      null,
      ['gateway_answer'],
    ],
    ['there is no policy', [monitor, both, null, backing], null, ['policy']],
    [
      'its only step has no phone',
      [monitor, both, [{ after_s: 0, has_phone: false }], backing],
      null,
      ['contact'],
    ],
    [
      'the first phone is in the second step',
      [
        monitor,
        both,
        [
          { after_s: 60, has_phone: false },
          { after_s: 300, has_phone: true },
        ],
        backing,
      ],
      boundS + 360,
      [],
    ],
    ['no mail has come back', [{ ...monitor, pending: true }, both, atOnce, backing], null, ['return']],
    [
      'one of two is lost',
      [monitor, [location('eu'), location('us', { lost: true })], atOnce, backing],
      null,
      ['vantages'],
    ],
    [
      'both are in one region',
      [monitor, [location('eu'), location('eu')], atOnce, backing],
      null,
      ['vantages'],
    ],
    [
      'nothing shows that an inbox works',
      [monitor, [location('eu'), location('us', { steps: inbox.unknown })], atOnce, backing],
      null,
      ['proof'],
    ],
    [
      'the only location has a broken inbox, which no second test makes up for',
      [
        { ...monitor, vantages: 1, quorum: 1 },
        [location('eu', { steps: inbox.impaired })],
        atOnce,
        { ...backing, references: [] },
      ],
      null,
      ['proof'],
    ],
    [
      'a probe fails for everybody',
      [monitor, [location('eu'), location('us', { steps: inbox.contradicted })], atOnce, backing],
      null,
      ['proof'],
    ],
    [
      'nothing is there',
      [{ ...monitor, pending: true }, [], null, { ...backing, sms: 'console' }],
      null,
      ['policy', 'gateway', 'return', 'vantages'],
    ],
  ])('where %s', (_what, asked, now_s, lacks) => {
    expect(timeToAlert(...asked)).toMatchObject({ now_s, lacks })
  })
})

describe('a probe can check itself', () => {
  const other = 'scout@other.example'
  it.each([
    ['by the newest mail', [trip(reference)], backing, true],
    ['by the one before it: a mail may get lost', [trip(reference, false), trip(reference)], backing, true],
    [
      'not where the newest two were lost',
      [trip(reference, false), trip(reference, false), trip(reference)],
      backing,
      false,
    ],
    [
      'by another reference',
      [trip(reference, false), trip(other), trip(reference, false)],
      { ...backing, references: [reference, other] },
      true,
    ],
    ['not by one that is no reference any more', [trip(other)], backing, false],
    [
      "not by one in the monitor's own mail domain",
      [trip('x@customer.example')],
      { ...backing, references: ['x@customer.example'] },
      false,
    ],
    [
      'by the mail of many customers, without any reference',
      [],
      { ...backing, references: [], watched_domains: 10 },
      true,
    ],
    ['not by that of a few', [], { ...backing, references: [], watched_domains: 9 }, false],
  ])('%s', (_what, trips, behind, can) => {
    expect(canSelfCheck(trips, 'customer.example', behind)).toBe(can)
  })
})
