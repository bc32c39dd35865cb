/** Evidence against a probe: mail that fails only for that probe. */
import { describe, expect, test } from 'vitest'
import {
  isContradicted,
  mailSystemOf,
  type ProbeFailure,
} from '../../../coordinator/core/evaluation/contradiction.ts'
import { countByProbe } from '../../../coordinator/core/fleet/system-counts.ts'

const failure = (known: Partial<ProbeFailure> = {}): ProbeFailure => ({
  probe_id: 'eu-1',
  region: 'eu',
  domain: 'a.example',
  started_ms: 1000,
  returned_since: false,
  others: [{ region: 'us', outcome: 'ok', started_ms: 1000 }],
  ...known,
})
const others = (
  ...said: [string, ProbeFailure['others'][number]['outcome'], number][]
): Partial<ProbeFailure> => ({
  others: said.map(([region, outcome, started_ms]) => ({ region, outcome, started_ms })),
})

describe('mail that fails for one probe', () => {
  test.each<[string, boolean, Partial<ProbeFailure>]>([
    ['and returns from another region is contradicted', true, {}],
    ['and is slow from another region is contradicted', true, others(['us', 'slow', 1000])],
    [
      'and fails from every other region is not',
      false,
      others(['us', 'timeout', 1000], ['ap', 'refused', 2000]),
    ],
    [
      'and returns from one of several is contradicted',
      true,
      others(['us', 'timeout', 1000], ['ap', 'ok', 2000]),
    ],
    [
      'and returned from elsewhere before is not: the outage may have begun since',
      false,
      others(['us', 'ok', 999]),
    ],
    ['and returns from its own region is not', false, others(['eu', 'ok', 2000])],
    ['and was refused elsewhere by policy is not', false, others(['us', 'blocked', 2000])],
    ['and has returned to it since is not', false, { returned_since: true }],
    ['and nobody else watches is not', false, { others: [] }],
  ])('%s', (_, contradicted, known) => {
    expect(isContradicted(failure(known))).toBe(contradicted)
  })

  test('counts once per mail domain, separately for each probe', () => {
    const failures = [
      failure(),
      failure({ started_ms: 900 }),
      failure({ domain: 'b.example' }),
      failure({ domain: 'c.example', returned_since: true }),
      failure({ probe_id: 'us-1', region: 'us', ...others(['eu', 'ok', 5000]) }),
      failure({ probe_id: 'ap-1', region: 'ap', ...others(['ap', 'ok', 5000]) }),
    ]
    const counts = countByProbe(
      failures.filter(isContradicted).map((one) => ({ ...one, customer_id: 'acme' })),
    )
    expect(Object.fromEntries(counts)).toEqual({ 'eu-1': { acme: 2 }, 'us-1': { acme: 1 } })
  })
})

describe('the mail system that a test reached', () => {
  test.each<[string, string | undefined, string]>([
    [
      'is that of the provider, whichever domain it serves',
      'contoso-com.mail.protection.outlook.com',
      'mail.protection.outlook.com',
    ],
    ['is that of the mail server', 'MX1.hoster.example', 'hoster.example'],
    ['is the mail server where its name has no more', 'hoster.example', 'hoster.example'],
    ['is the domain where only an address is known', '192.0.2.1', 'customer.example'],
    ['is the domain where no mail server was found', undefined, 'customer.example'],
  ])('%s', (_, mx, system) => {
    expect(mailSystemOf('customer.example', mx)).toBe(system)
  })
})
