/**
 * A mail server rejects a probe's address by policy. This is not an outage and alerts nobody, but a warning
 * with the server's response stays until a test passes.
 */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { readBacklog } from '../../../coordinator/store/operations/backlog.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { type ResultSpec, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
let monitor: WatchedMonitor
beforeAll(async () => {
  api = await startTestApi()
})
beforeEach(async () => {
  monitor = await WatchedMonitor.create(api)
})
afterAll(() => api?.stop())

const text = '554 5.7.1 Service unavailable; Client host [192.0.2.1] blocked using zen.spamhaus.org.'
const blocked = (agoS: number): ResultSpec => ({
  outcome: 'blocked',
  agoS,
  tookS: 1,
  cause: 'open',
  detail: { mx: 'mx.customer.example', server_words: text },
})
const other = (outcome: ResultSpec['outcome'], agoS: number): ResultSpec => ({
  outcome,
  agoS,
  tookS: 1,
  cause: 'open',
})

async function tell(region: string, ...told: ResultSpec[]): Promise<void> {
  await monitor.report(region, told)
  await monitor.evaluate()
}

async function notices() {
  await monitor.reviewWarnings()
  return (await api.operator('GET', `/v1/monitors/${monitor.id}`)).body.notices
}

describe('locations without usable results', () => {
  /** Coordinator and assignments are a day old, and all regions last passed that long ago. */
  const passed = async (agoS: number): Promise<void> => {
    await api.admin`update assignments set assigned_at = now() - interval '1 day'
      where monitor_id = ${monitor.id}`
    for (const region of ['eu', 'us', 'ap']) await monitor.report(region, [other('ok', agoS)])
  }
  const evaluated = async (): Promise<string> => {
    await api.admin`update monitor_states set judge_at = now() where monitor_id = ${monitor.id}`
    await monitor.evaluate()
    return `${(await monitor.state()).decision}, ${(await monitor.pages()).length} pages`
  }
  test('count as silent after no test has passed for two intervals, the timeout and a minute, and not before', async () => {
    await passed(7700)
    for (const region of ['eu', 'us']) await monitor.report(region, [other('not_run', 10)])
    expect(await evaluated()).toBe('up, 0 pages')
    expect((await monitor.state()).state.unusable).toBeUndefined()
  })

  test('once silent, are noted, and the monitor stays up while another passes', async () => {
    await passed(8000)
    for (const region of ['eu', 'us'])
      await monitor.report(region, [other('not_run', 7900), other('not_run', 10)])
    await monitor.report('ap', [other('ok', 100)])
    expect(await evaluated()).toBe('up, 0 pages')
    expect((await monitor.state()).state.unusable).toEqual([monitor.probe('eu').id, monitor.probe('us').id])
  })

  test('with fewer independent locations than the quorum, a passing monitor stays up', async () => {
    await passed(1500)
    await api.admin`
      update assignments set withdrawn_at = now()
      where monitor_id = ${monitor.id} and probe_id <> ${monitor.probe('eu').id}`
    expect(await evaluated()).toBe('up, 0 pages')
  })

  test('a shorter interval makes no location silent until it has been assigned', async () => {
    await passed(1500)
    await api.admin`update monitors set period_s = 300, timeout_s = 60, generation = generation + 1
      where id = ${monitor.id}`
    expect(await evaluated()).toBe('up, 0 pages')
    await api.admin`update assignments set generation = generation + 1 where monitor_id = ${monitor.id}`
    expect(await evaluated()).toBe('unconfirmed, 1 pages')
  })
})

test('a server that rejects all locations is down, and the customer is alerted', async () => {
  for (const region of ['eu', 'us', 'ap']) await tell(region, other('ok', 1500))
  await tell('eu', blocked(900))
  await tell('us', blocked(500))
  await tell('eu', blocked(20))
  expect(await monitor.pages()).toEqual([])
  await tell('ap', blocked(10))
  expect(await monitor.pages()).toMatchObject([
    { kind: 'down', recipient: expect.not.stringMatching('operator') },
  ])
  const [notification] = await monitor.pages()
  expect(notification?.text).toMatch(
    /server rejects all our probes, blocklisted: "554 5\.7\.1.* 3 of 3 locations/,
  )
})

describe('a location whose address is rejected by policy', () => {
  test('gets a warning that says what to do; nobody is alerted, and the status is unchanged', async () => {
    await tell('eu', blocked(300))
    await tell('us', other('ok', 200))
    expect(await notices()).toEqual([
      {
        kind: 'sender_blocked',
        urgency: 'normal',
        probe_id: monitor.probe('eu').id,
        region: 'eu',
        since: new Date(monitor.startMs - 300_000).toISOString(),
        text:
          'mx.customer.example rejects our probe in eu by policy: 554 5.7.1 Service unavailable; Client host [192.0.2.1] blocked using ' +
          'zen.spamhaus.org. These tests count only if all locations are rejected: allowlist rt@eu.probe.example and the IP address in the SMTP response',
      },
    ])
    expect([(await monitor.state()).decision, await monitor.incidents(), await monitor.pages()]).toEqual([
      'up',
      [],
      [],
    ])
    const probe = `eu ${monitor.id.slice(-6)}`
    expect((await readBacklog(api.database.system)).blocked).toContainEqual({ probe, count: 1 })
  })

  test('keeps the warning, dated from the first rejection, until one of its own tests passes', async () => {
    await tell('eu', blocked(300), blocked(200))
    const [first] = await notices()
    expect(first).toMatchObject({ since: new Date(monitor.startMs - 300_000).toISOString() })
    await tell('eu', other('not_run', 140))
    await tell('us', other('ok', 130))
    await tell('eu', blocked(120))
    expect(await notices()).toMatchObject([{ region: 'eu', since: first.since }])
    await tell('eu', other('ok', 100))
    expect(await notices()).toEqual([])
    expect(await monitor.state()).toMatchObject({ quiet: true, state: { blocked: {} } })
    const probe = `eu ${monitor.id.slice(-6)}`
    expect((await readBacklog(api.database.system)).blocked.map((row) => row.probe)).not.toContain(probe)
  })

  test('gets the warning for a pending monitor too, until its assignment is withdrawn', async () => {
    monitor = await WatchedMonitor.create(api, { watched: false })
    await tell('eu', blocked(300))
    expect(await notices()).toHaveLength(1)
    expect((await monitor.state()).decision).toBe('pending')
    await api.admin`update assignments set withdrawn_at = now()
      where monitor_id = ${monitor.id} and probe_id = ${monitor.probe('eu').id}`
    await tell('us', other('not_run', 10))
    expect(await notices()).toEqual([])
  })
})
