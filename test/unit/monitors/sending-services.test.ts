/** What providers and sending services do, as their users have reported it. */
import { expect, test } from 'vitest'
import { withLoginAdvice } from '../../../common/dialogue/login-advice.ts'
import { checkTarget, createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { completeTarget } from '../../../coordinator/contract/monitors/complete-target.ts'
import { mailboxExcess, mailboxUseOf } from '../../../coordinator/core/monitors/quotas/monitor-quota.ts'

const address = 'app@acme.example'

test.each([
  ['forward', undefined],
  ['outgoing', 'smtp-relay.gmail.com'],
] as const)('Google allows a monitor of the type %s 10,000 messages a day', (kind, host) => {
  const excessAt = (period_s: number) =>
    mailboxExcess(
      mailboxUseOf(
        { kind, period_s, vantages: 3, target: { address, host } },
        { mx: ['smtp.google.com'], routes: 0 },
      ),
    )
  expect(excessAt(60)).toBeUndefined()
  expect(excessAt(20)?.quota.per_day).toBe(10_000)
})

test.each([
  [2525, 'starttls'],
  [2587, 'starttls'],
  [2465, 'implicit'],
])('the alternative submission port %i can be tested, with TLS mode %s', (port, tls) => {
  expect(completeTarget('outgoing', { address, host: 'smtp.service.example', port })).toMatchObject({ tls })
  expect(checkTarget('93.184.216.34', port, createAddressPolicy()).allowed).toBe(true)
  expect(checkTarget('10.0.0.1', port, createAddressPolicy()).allowed).toBe(false)
})

test.each([
  ['451 Authentication failed: Maximum credits exceeded', /^The sending quota/],
  ['525 5.7.1 Unauthorized IP address', /^The service admits only listed IP addresses/],
])('"%s" is not left to look like a wrong password', (response, advice) => {
  expect(withLoginAdvice(response)).toMatch(advice)
})
