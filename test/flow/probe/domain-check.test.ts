/** An SMTP check that follows a domain's MX records, against a DNS server. */
import { expect, onTestFinished, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { createResolver } from '../../../common/smtp/mx.ts'
import type { TargetOf } from '../../../common/wire/assignment.ts'
import { createChecker } from '../../../probe/checks/checker.ts'
import { testPlan } from '../../support/probe/plans.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'
import { scriptServer } from '../../support/servers/smtp-script-server.ts'

const here = { A: ['127.0.0.1'] }
const zone = {
  'acme.example': { MX: ['mx.hosting.example'] },
  'mx.hosting.example': here,
  'web.example': here,
  'dangling.example': { MX: ['nowhere.example'] },
}

async function check(target: Partial<TargetOf<'smtp'>>) {
  const dns = await dnsServer(zone)
  onTestFinished(() => void dns.close())
  await using server = await scriptServer([{ say: '220 mx' }, { expect: /^EHLO /, say: '250 mx' }])
  const checker = createChecker({
    runtime: systemRuntime,
    identity: { returnAddress: 'rt@eu.probe.example' },
    heloName: () => 'eu.probe.example',
    resolver: createResolver([dns.address]),
    policy: createAddressPolicy(['127.0.0.0/8']),
    passwordOf: async () => '',
  })
  const plan = testPlan({ kind: 'smtp', target: { port: server.port, tls: 'opportunistic', ...target } })
  const checked = await checker.check(plan, { budgetMs: 5000, signal: new AbortController().signal })
  const verdict = checked.kind === 'checked' ? checked.sent.detail.mx : checked.failure.detail.reason
  return { verdict, commands: server.received.filter((line) => line !== 'QUIT') }
}

test('greets the MX, and names no recipient', async () =>
  expect(await check({ domain: 'acme.example' })).toEqual({
    verdict: 'mx.hosting.example',
    commands: ['EHLO eu.probe.example'],
  }))

test('with dns_only, it contacts no server', async () =>
  expect(await check({ domain: 'acme.example', dns_only: true })).toEqual({
    verdict: 'mx.hosting.example',
    commands: [],
  }))

test.each([
  ['web.example', 'web.example has no MX record.'],
  ['gone.example', 'gone.example does not exist in DNS.'],
  ['dangling.example', 'No mail server of dangling.example has an address.'],
])('fails for %s', async (domain, verdict) => {
  expect(await check({ domain })).toEqual({ verdict, commands: [] })
  expect(await check({ domain, dns_only: true })).toEqual({ verdict, commands: [] })
})

test("implicit_mx allows the domain's own address", async () =>
  expect((await check({ domain: 'web.example', implicit_mx: true })).verdict).toBe('web.example'))
