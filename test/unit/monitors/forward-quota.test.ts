import { expect, test } from 'vitest'
import { forwardExcess, forwardQuotasOf } from '../../../coordinator/core/monitors/quotas/forward-quota.ts'
import { mailboxUseOf } from '../../../coordinator/core/monitors/quotas/monitor-quota.ts'
import { spareTests } from '../../../coordinator/core/monitors/quotas/spare-tests.ts'

const [quota = expect.unreachable()] = forwardQuotasOf({
  address: 'forwards@operator.example',
  host: 'imap.gmail.com',
})
const loadOf = (per_round: number, periodS: number) => ({
  quota,
  per_round,
  per_day: (per_round * 86_400) / periodS,
})
const use = mailboxUseOf(
  { kind: 'forward', period_s: 1200, vantages: 1, target: { address: 'scout@acme.example' } },
  { mx: [], routes: 0 },
)

test('400 forwards from three locations are the most that Google takes', () => {
  expect(forwardExcess(loadOf(1200, 1200))).toBeUndefined()
  expect(forwardExcess(loadOf(3000, 1200))?.text).toBe(
    'Google lets an account receive 60 messages a minute, but the forward mailbox has to receive 216,000 a day. ' +
      'An interval of 56 min or longer for each forward fits.',
  )
  expect(forwardQuotasOf({ address: 'forwards@operator.example', host: 'imap.operator.example' })).toEqual([])
})

test('the extra tests for lost mail stay within what is left', () => {
  const shared = { probes: [], relay_loads: [], account_uses: [], forward_load: loadOf(1078, 1200) }
  expect(spareTests(use, shared).per_day).toBe(4)
})
