import { afterEach, beforeEach, expect, test } from 'vitest'
import { startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { reviewInstallation } from '../../support/warnings/installation.ts'

let api: TestApi
beforeEach(async () => {
  api = await startTestApi()
})
afterEach(() => api?.stop())

const detail = { reason: 'Lorem ipsum.', reason_code: 'relay_cap', relay_per_hour: 6 } as const
const capped = { outcome: 'not_run', cause: 'open', tookS: 0, detail } as const

async function behindRelay(): Promise<WatchedMonitor> {
  const monitor = await WatchedMonitor.create(api, { regions: ['eu'] })
  const health = {
    abilities: { return_mail: true, relay: 'smtp.mail.example', port_25: 'blocked', relay_problem: null },
    relay_per_hour: 6,
  }
  await api.admin`update probes set health = health || ${api.admin.json(health)}`
  return monitor
}

const readinessItem = async () =>
  (await api.operator('GET', '/v1/readiness')).body.items.find(({ id }: { id: string }) => id === 'relay_cap')

test('an outage is confirmed although the tests between its failures are skipped at the cap', async () => {
  const monitor = await behindRelay()
  await monitor.report('eu', [
    { outcome: 'timeout', agoS: 1230 },
    { outcome: 'timeout', agoS: 600, cause: 'retest' },
    { ...capped, agoS: 300 },
  ])
  await monitor.evaluate()
  expect(await monitor.incidents()).toMatchObject([{ kind: 'down' }])
})

test('a monitor that flaps at the cap causes one alert, which names the cap', async () => {
  const monitor = await behindRelay()
  expect(await readinessItem()).toBeUndefined()
  await api.admin`update assignments set assigned_at = now() - interval '1 day'`
  await api.admin`update monitor_states set state = state || '{"decision_since_ms": 0}'`
  await monitor.report('eu', [{ ...capped, agoS: 100 }])
  await monitor.evaluate()
  await monitor.report('eu', [
    { outcome: 'ok', agoS: 50, cause: 'open' },
    { ...capped, agoS: 10 },
  ])
  await monitor.evaluate()
  expect(await monitor.incidents()).toMatchObject([
    { kind: 'unconfirmed', cause: { facts: { code: 'relay_cap', relay_per_hour: 6 } } },
  ])
  await reviewInstallation({ ...monitor.context, setup: testSetup() })
  expect(await api.admin`select facts from pages`).toMatchObject([
    { facts: { type: 'relay_capped', customer_name: 'Example', per_hour: 6 } },
  ])
  expect(await readinessItem()).toMatchObject({
    status: 'failing',
    finding: expect.stringMatching(/Example at eu .* \(6 an hour\)/),
  })
})

test('saving a monitor that takes its customer past the cap warns, and so do the preview and readiness', async () => {
  const { customerId: customer_id } = await behindRelay()
  const settings = { customer_id, kind: 'roundtrip', vantages: 1 }
  const save = async (period_s: number, target: object = {}) => {
    const monitor = {
      ...settings,
      name: 'Mail',
      period_s,
      target: { address: 'scout@acme.example', ...target },
    }
    return (await api.operator('POST', '/v1/monitors', monitor)).body.warnings
  }
  expect(await save(60, { host: 'mx.acme.example' })).toEqual([])
  expect(await save(1200)).toEqual([])
  const warning = { code: 'relay_cap', text: expect.stringMatching(/at most 6 .* take 384 messages a day/) }
  const preview = `/v1/monitors/preview?customer_id=${customer_id}&period_s=300&address=scout@acme.example`
  expect((await api.operator('GET', preview)).body.warnings).toMatchObject([warning])
  expect(await save(300)).toMatchObject([warning])
  expect(await readinessItem()).toMatchObject({ status: 'warning' })
})
