/** How monitors share the 500 messages a day of a probe's Gmail account. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  type Accounts,
  allowancesOf,
  outOfStep,
  type Sender,
  sharesOf,
} from '../../../coordinator/core/monitors/quotas/allowances.ts'
import { mailboxUseOf } from '../../../coordinator/core/monitors/quotas/monitor-quota.ts'

const gmail = { id: 'p', name: 'eu', return_address: 'rt@gmail.com', relay: 'smtp.gmail.com' }
const accounts: Accounts = { probes: [{ ...gmail, inbox_source: null, per_hour: 1000 }], forward_quotas: [] }

const senders = (...changes: Partial<Sender>[]): Sender[] =>
  changes.map((change, index) => ({
    ...mailboxUseOf(
      { kind: 'roundtrip', period_s: 300, vantages: 1, target: { address: `a@${index}.example` } },
      { mx: [], routes: 0 },
    ),
    id: String(index),
    customer_id: String(index),
    quorum: 1,
    is_relayed: true,
    probe_ids: ['p'],
    wanted_period_s: 300,
    slowed_by: null,
    ...change,
  }))

function followed(all: Sender[]): Sender[] {
  const shares = sharesOf(allowancesOf(all, [], accounts))
  return all.map((one) => ({
    ...one,
    ...(shares.get(one.id) ?? { period_s: one.wanted_period_s ?? one.period_s, slowed_by: null }),
  }))
}

const set = (period_s: number) => ({ period_s, wanted_period_s: null })
const slowed = (period_s: number): Partial<Sender> => ({
  period_s,
  slowed_by: { kind: 'probe_account', probe_id: 'p' },
})
const spare = { vantages: 3, quorum: 2 }

test.each<[string, Partial<Sender>[], number[]]>([
  ['one fits', [{}], [300]],
  ['three share evenly', [{}, {}, {}], [600, 600, 600]],
  ['Classic keeps its longer interval', [{}, {}, { wanted_period_s: 1200 }], [480, 480, 1200]],
  ['a set interval takes what it needs', [set(300), {}], [300, 540]],
  ['one that takes all leaves the others a tenth', [set(60), {}], [60, 1800]],
  ['a small gain is not taken', [slowed(720), slowed(720), slowed(720)], [720, 720, 720]],
  ['a large one is', [slowed(720), slowed(720)], [420, 420]],
  [
    'a probe that the quorum can do without slows none below Classic',
    Array(9).fill(spare),
    Array(9).fill(1200),
  ],
])('%s', (_, changes, periodsS) => {
  expect(followed(senders(...changes)).map(({ period_s }) => period_s)).toEqual(periodsS)
})

test('derived intervals always fit the limit, and once they have followed, none is out of step', async () => {
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(300, 900, 1200), { minLength: 1, maxLength: 200 }), (wanted) => {
      const all = followed(senders(...wanted.map((wanted_period_s) => ({ wanted_period_s }))))
      expect(all.reduce((sum, { period_s }) => sum + 86_400 / period_s, 0)).toBeLessThanOrEqual(450.001)
      const allowances = allowancesOf(all, [], accounts)
      expect(outOfStep(allowances, sharesOf(allowances))).toEqual([])
    }),
    { seed: 139, numRuns: 30 },
  )
})
