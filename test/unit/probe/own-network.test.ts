/** A probe whose own uplink or resolver fails. */
import { expect, onTestFinished, test } from 'vitest'
import { MailscoutError } from '../../../common/errors.ts'
import { silentLogger } from '../../../common/log.ts'
import { instantNow, sleep } from '../../../common/runtime.ts'
import type { Reference, TestPlan } from '../../../common/wire/assignment.ts'
import type { TestResult } from '../../../common/wire/results.ts'
import { failureOf } from '../../../probe/runner/failed-attempt.ts'
import type { Failure } from '../../../probe/runner/round-trip-state.ts'
import type { Runner } from '../../../probe/runner/runner.ts'
import { Tester } from '../../../probe/schedule/tester.ts'
import { openStore } from '../../../probe/store.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { Installation } from '../../support/probe/installation.ts'
import { testPlan, uuidOf } from '../../support/probe/plans.ts'
import { enrolledIdentity, noPassword, temporaryDirectory } from '../../support/probe/probe-parts.ts'

const installation = new Installation()
const service = {
  kind: 'imap',
  target: { host: 'mail.test', port: 993, tls: 'implicit' },
  timeout_s: 10,
} as const
const quick = { overdue_s: 30, timeout_s: 600, slow_s: 120 }

const refusedBy = (address: string): Failure => ({
  outcome: 'unreachable',
  permanent: false,
  stages: [],
  detail: { stage: 'connect', address },
})
const silenceOf = (address: string): Failure => ({ ...refusedBy(address), silent: true })
const failures = {
  'a DNS timeout': failureOf(new MailscoutError('DNS_UNAVAILABLE', 'No answer')),
  'an unknown name': failureOf(new MailscoutError('MAIL_HOST_NOT_FOUND', 'No such name')),
  'a silent public address': silenceOf('192.0.2.1'),
  'a refusing public address': refusedBy('2001:db8::1'),
  'a silent private address': silenceOf('10.0.0.1'),
  'a refusing private address': refusedBy('fd00::1'),
  'silence on loopback': silenceOf('127.0.0.1'),
}

/** `answer`: the error code of control look-ups. Without a `failure`, messages are accepted and lost. */
function probe(
  world: { answer: string; failure?: Failure; hasNoDomain?: boolean },
  references: Reference[] = [],
) {
  const runtime = new FakeRuntime()
  const directory = temporaryDirectory()
  const store = openStore(':memory:')
  onTestFinished(() => {
    store.close()
    directory.remove()
  })
  const asked: string[] = []
  const results: TestResult[] = []
  const runner: Runner = {
    look: async () => undefined,
    async send(order, startedAt) {
      const { failure } = world
      const sent = { startedAt, at: instantNow(runtime), stages: [], detail: { address: '192.0.2.1' } }
      if (failure === undefined) return { kind: 'sent', sent }
      await sleep(runtime, 9800)
      const permanent = order.kind === 'test' && order.plan.kind === 'imap'
      return { kind: 'failed', failure: { ...failure, permanent } }
    },
  }
  const options = {
    runtime,
    store,
    runner,
    async lookUp(name: string) {
      asked.push(name)
      const code = world.answer
      await sleep(runtime, code === 'ETIMEOUT' ? 7000 : 500)
      throw Object.assign(new Error(code), { code })
    },
    config: { dnsServers: ['127.0.0.1:1'], ntpServers: [], allowTargets: [] },
    identity: enrolledIdentity(installation, directory.path, runtime.wallMs()),
    passwordOf: noPassword,
    lacksReturnDomain: () => world.hasNoDomain === true,
    logger: silentLogger,
  }
  const start = () => {
    const started = new Tester({
      ...options,
      spool: { put: (record) => void (record.kind === 'result' && results.push(record.body)) },
      assignments: {
        current: () => ({ assignments: [], references, validUntilMs: Number.MAX_SAFE_INTEGER }),
        onChange: () => () => {},
      },
    })
    started.start()
    return started
  }
  let tester = start()
  return {
    asked,
    results,
    outcomes: () => results.map(({ outcome }) => outcome),
    begin: (plan: Partial<TestPlan>) =>
      tester.startJob({ id: uuidOf(7), cause: 'confirm', plan: testPlan(plan) }),
    wait: (seconds: number) => runtime.advanceAsync(seconds * 1000),
    async restart() {
      await tester.stop()
      tester = start()
    },
  }
}

test.each([
  ['a DNS timeout', 'ETIMEOUT', 'not_run', undefined],
  ['a DNS timeout', 'ESERVFAIL', 'not_run', undefined],
  ['a DNS timeout', 'ECONNREFUSED', 'not_run', undefined],
  ['a DNS timeout', 'ENOTFOUND', 'dns', true],
  ['an unknown name', 'not needed', 'dns', undefined],
  ['a silent public address', 'ESERVFAIL', 'not_run', undefined],
  ['a silent public address', 'ENOTFOUND', 'unreachable', true],
  ['a refusing public address', 'EREFUSED', 'not_run', undefined],
  ['a silent private address', 'ETIMEOUT', 'unreachable', undefined],
  ['a silent private address', 'ENOTFOUND', 'unreachable', true],
  ['a refusing private address', 'not needed', 'unreachable', true],
  ['silence on loopback', 'not needed', 'unreachable', true],
] as const)('%s, with the control look-up %s, is %s', async (what, answer, outcome, networkOk) => {
  const { begin, wait, results, asked } = probe({ answer, failure: failures[what] })
  begin(service)
  await wait(20)
  expect(results).toMatchObject([{ outcome }])
  expect(results[0]?.detail.network_ok).toBe(networkOk)
  expect(asked.length === 0).toBe(answer === 'not needed')
})

test.each([
  ['ETIMEOUT', undefined],
  ['ENOTFOUND', true],
])('beside a reference server, a look-up with %s can only support the failure', async (answer, networkOk) => {
  const world = { answer, failure: failures['a DNS timeout'] }
  const { begin, wait, results } = probe(world, [{ address: 'rt@reference.example' }])
  begin(service)
  await wait(20)
  expect(results.map(({ outcome, detail }) => [outcome, detail.network_ok])).toEqual([['dns', networkOk]])
})

test('a test during which the uplink returns does not count, but the next one does', async () => {
  const world = { answer: 'ETIMEOUT', failure: failures['a silent public address'] }
  const { begin, wait, outcomes, asked } = probe(world)
  begin(service)
  await wait(55)
  begin(service)
  await wait(1)
  world.answer = 'ENOTFOUND'
  await wait(59)
  begin(service)
  await wait(20)
  expect(outcomes()).toEqual(['not_run', 'not_run', 'unreachable'])
  const different = new Set(asked).size
  await wait(600)
  expect(asked).toHaveLength(different)
})

test.each([
  ['ETIMEOUT', 'not_run'],
  ['ENOTFOUND', 'timeout'],
])('no reply, and the follow-up cannot connect while look-ups give %s: %s', async (answer, outcome) => {
  const world: Parameters<typeof probe>[0] = { answer }
  const { begin, wait, outcomes } = probe(world)
  begin(quick)
  world.failure = failures['a silent public address']
  await wait(150)
  world.answer = 'ENOTFOUND'
  await wait(40)
  expect(outcomes()).toEqual([outcome])
})

test('a thousand failures share their look-ups', async () => {
  const { begin, wait, outcomes, asked } = probe({ answer: 'ENOTFOUND', failure: failures['a DNS timeout'] })
  for (let index = 0; index < 1000; index++) begin({ ...service, monitor_id: uuidOf(index) })
  await wait(15)
  expect(outcomes()).toEqual(Array(1000).fill('dns'))
  expect(asked).toHaveLength(2)
})

test('a failure whose look-up a restart interrupts does not count', async () => {
  const { begin, wait, outcomes, restart } = probe({ answer: 'ETIMEOUT', failure: failures['a DNS timeout'] })
  begin(service)
  await wait(11)
  await restart()
  expect(outcomes()).toEqual(['not_run'])
})

test.each([
  ['a round trip', quick, true, 'own_domain_missing'],
  ['a round trip', quick, false, undefined],
  ['a service check', service, true, undefined],
])('the result of %s says whether the return domain was missing: %#', async (_, plan, hasNoDomain, code) => {
  const failure: Failure = { outcome: 'refused', permanent: true, stages: [], detail: { stage: 'rcpt' } }
  const { begin, wait, results } = probe({ answer: 'ENOTFOUND', failure, hasNoDomain })
  begin(plan)
  await wait(700)
  expect([results[0]?.outcome, results[0]?.detail.reason_code]).toEqual(['refused', code])
})
