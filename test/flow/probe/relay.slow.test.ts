/** Test messages through a relay that requires TLS and a login, over real sockets. */

import { describe, expect, onTestFinished, test } from 'vitest'
import type { TestPlan } from '../../../common/wire/assignment.ts'
import { TestResult } from '../../../common/wire/results.ts'
import { checker } from '../../../common/wire/schema.ts'
import type { RelayConfig } from '../../../probe/relay/setting.ts'
import { loopbackProbe } from '../../support/probe/loopback-probe.ts'
import { testPlan, uuidOf } from '../../support/probe/plans.ts'
import { returnAddress } from '../../support/probe/probe-parts.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { submissionServer } from '../../support/servers/submission-server.ts'
import { tokenEndpoint } from '../../support/servers/token-endpoint.ts'

const certificate = makeCertificate('localhost')
const checkResult = checker(TestResult, 'RESULT_MALFORMED')

async function world(changes: Partial<RelayConfig> = {}, serverChanges = {}) {
  const probe = loopbackProbe()
  const customer = await probe.mailServer()
  const trouble = { isStuck: false, rejection: undefined as string | undefined }
  const { port, envelopes, logins, close } = await submissionServer({
    ...certificate,
    secure: changes.tls !== 'starttls',
    password: 'app password',
    portFor: (to) => (trouble.isStuck ? null : to === returnAddress ? probe.inboxPort() : customer.port),
    rejection: (to) => (to === returnAddress ? undefined : trouble.rejection),
    ...serverChanges,
  })
  const relay = { trouble, logins, recipients: () => envelopes.map(({ to }) => to) }
  const login = { user: returnAddress, password: 'app password' }
  const account = { host: '127.0.0.1', port, tls: 'implicit', login, ca: certificate?.cert ?? '' } as const
  const tester = await probe.start({
    config: {
      dnsServers: ['127.0.0.1:1'],
      ntpServers: [],
      allowTargets: ['127.0.0.0/8'],
      relay: { ...account, perHour: 60, ...changes },
    },
    assignments: {
      current: () => ({ assignments: [], references: [], validUntilMs: Number.MAX_SAFE_INTEGER }),
      onChange: () => () => {},
    },
  })
  let jobs = 0
  /** Runs one test to its result. */
  const run = async (plan: Partial<TestPlan> = {}, customer_id = uuidOf(1)) => {
    const id = uuidOf(100 + jobs++)
    const target = { address: 'scout@customer.example' }
    tester.startJob({ id, cause: 'confirm', customer_id, plan: testPlan({ target, ...plan }) })
    for (;;) {
      const found = probe.spooled().find(({ kind, json }) => kind === 'result' && json.includes(id))
      if (found !== undefined) return checkResult(JSON.parse(found.json))
      await probe.nextRecord()
    }
  }
  return { customer, relay, tester, run, close }
}

const short = { timeout_s: 30, slow_s: 5 }

describe.skipIf(certificate === undefined)('a probe with a relay', () => {
  test.each(['implicit', 'starttls'] as const)('makes a round trip with one message (%s)', async (tls) => {
    const { run, relay } = await world({ tls })
    const { outcome, detail, stages } = await run()
    expect({ outcome, relay: detail.relay, mx: detail.mx }).toEqual({ outcome: 'ok', relay: '127.0.0.1' })
    expect(stages.map(({ name }) => name)).toEqual(['relay_connect', 'relay_login', 'relay_accept', 'return'])
    expect(relay.recipients()).toEqual(['scout@customer.example'])
  })

  test('reports a bounce once a self-check has passed', async () => {
    const { run, relay, customer } = await world()
    customer.mode = 'bounce'
    expect(await run()).toMatchObject({ outcome: 'bounced', detail: { relay: '127.0.0.1' } })
    expect(relay.recipients()).toEqual(['scout@customer.example', returnAddress])
  })

  test('reports a lost message only if the self-checks are not lost too', async () => {
    const working = await world()
    const stuck = await world()
    working.customer.mode = 'swallow'
    stuck.relay.trouble.isStuck = true
    expect(await Promise.all([working.run(short), stuck.run(short)])).toMatchObject([
      { outcome: 'timeout' },
      { outcome: 'not_run', detail: { reason: expect.stringContaining('no control message arrived') } },
    ])
    expect(working.tester.abilities().relay_problem).toBeNull()
    expect(stuck.tester.abilities().relay_problem).toContain('did not reach')
  })

  test('does not blame the customer for a relay that is down or over its quota', async () => {
    const { run, relay, tester, close } = await world()
    relay.trouble.rejection = '550 5.4.5 Daily user sending limit exceeded'
    expect(await run()).toMatchObject({ outcome: 'not_run' })
    expect(tester.abilities().relay_problem).toContain('sending limit')
    relay.trouble.rejection = '550 5.1.2 Domain not found'
    expect(await run()).toMatchObject({ outcome: 'refused' })
    await close()
    expect((await run()).detail.reason).toContain('cannot be reached')
  })

  test('tries a wrong password once, and does not repeat it in the result', async () => {
    const { run, relay } = await world({ login: { user: 'probe', password: 'hunter22' } })
    const results = [await run(), await run()]
    expect(results).toMatchObject([{ outcome: 'not_run' }, { outcome: 'not_run' }])
    expect(JSON.stringify(results)).not.toContain('hunter22')
    expect(relay.logins()).toBe(1)
  })

  test('sends no password to a relay whose certificate it does not trust', async () => {
    const { run, relay } = await world({ ca: makeCertificate('other')?.cert ?? '' })
    expect((await run()).detail.reason).toContain('certificate')
    expect(relay.logins()).toBe(0)
  })

  test('logs in by OAuth', async () => {
    const provider = await tokenEndpoint('google')
    onTestFinished(provider.close)
    const oauth = { tokenUrl: provider.tokenUrl, id: 'probe', secret: 'let+me/in~', refreshToken: 'first' }
    const { run } = await world({ login: { user: returnAddress, oauth } }, { password: 'ya29.1' })
    expect([await run(), await run()]).toMatchObject([{ outcome: 'ok' }, { outcome: 'ok' }])
    expect(provider.asked).toHaveLength(1)
  })

  test('uses TLS 1.0 only if that is allowed', async () => {
    const old = { minVersion: 'TLSv1', maxVersion: 'TLSv1', ciphers: 'DEFAULT:@SECLEVEL=0' }
    const strict = await world({}, old)
    const lenient = await world({ legacy_tls: true }, old)
    expect([await strict.run(), await lenient.run()]).toMatchObject([
      { outcome: 'not_run', detail: { reason: expect.stringContaining('legacy_tls') } },
      { outcome: 'ok' },
    ])
  })

  test('bypasses the relay for a target with a fixed host', async () => {
    const { run, relay, customer } = await world()
    const target = { address: 'scout@customer.example', host: '127.0.0.1', port: customer.port }
    expect(await run({ target })).toMatchObject({ outcome: 'ok', detail: { mx: '127.0.0.1' } })
    expect(relay.recipients()).toEqual([])
  })

  test('stops at the limit of one customer, and continues for the others', async () => {
    const { run, relay } = await world({ perHour: 3 })
    const results = [await run(), await run(), await run(), await run(), await run({}, uuidOf(2))]
    expect(results.map(({ outcome }) => outcome)).toEqual(['ok', 'ok', 'ok', 'not_run', 'ok'])
    expect(results[3]?.detail.reason).toContain('relayed messages an hour')
    expect(relay.recipients()).toHaveLength(4)
  })
})
