/** A warning that was held back is checked again before a person gets it. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { hourMs, isoTime } from '../../../common/durations.ts'
import type { Outcome } from '../../../common/wire/results.ts'
import { ingestRouteTests } from '../../../coordinator/flow/monitors/route-tests.ts'
import { awaitsCheck, readQueued } from '../../../coordinator/flow/notifications/warning-stages.ts'
import { summaryQueue } from '../../../coordinator/flow/warnings/summaries.ts'
import type { ClaimedNotification } from '../../../coordinator/store/notifications/outbox.ts'
import { sendDue } from '../../support/alerting/phone-links.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { orderRouteChecks, stepsOf } from '../../support/coordinator/queues.ts'
import { checkedDomain, result } from '../../support/samples/checked-domain.ts'
import { registryScene } from '../../support/samples/registry-scene.ts'
import { watchService, withCertificate } from '../../support/samples/warnings.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())
beforeEach(() => dropEarlierAlerts(api.admin))

const aged = (rows: unknown, seconds: number) =>
  JSON.parse(JSON.stringify(rows), (name, value) =>
    name === 'at_ms' || name === 'since_ms' ? value - seconds * 1000 : value,
  )

/** Unlike `passTime` alone, this also ages the warnings and what they rest on, except test results. */
async function passTime(monitor: WatchedMonitor, seconds: number) {
  const { admin } = api
  const by = admin`${seconds} * interval '1 s'`
  const isOwn = admin`customer_id = ${monitor.customerId}`
  await monitor.passTime(seconds)
  await admin`update findings set opened_at = opened_at - ${by} where ${isOwn} and not escalates`
  await admin`update finding_reviews set due_at = due_at - ${by} where ${isOwn}`
  await admin`update gathered_warnings set gathered_at = gathered_at - ${by}, due_at = due_at - ${by}`
  for (const table of ['domains', 'domain_monitors'])
    for (const { tallies } of await admin`select tallies from ${admin(table)} where ${isOwn} limit 1`)
      await admin`update ${admin(table)} set tallies = ${admin.json(aged(tallies, seconds))} where ${isOwn}`
  await admin`
    update registrations set checked_at = checked_at - ${by},
      answer = jsonb_set(answer, '{at_ms}', to_jsonb((answer->'at_ms')::int8 - ${seconds * 1000}))`
}

/** The only contact has only a phone. */
async function storyOf(monitor: WatchedMonitor, policy: object = { warnings: 'all_channels' }) {
  await api.operator('PATCH', `/v1/escalation-policies/${monitor.policyId}`, policy)
  /** The keywords of the SMS that are sent once this time has passed. */
  async function smsAfter(seconds: number) {
    await passTime(monitor, seconds)
    await monitor.reviewWarnings()
    await stepsOf(monitor.context, summaryQueue())()
    return (await sendDue(monitor)).map(({ text }) => /^[A-Z]+/.exec(text)?.[0])
  }
  return {
    smsAfter,
    jobs: (cause: string) => api.admin`
      select id, probe_id from jobs where monitor_id = ${monitor.id} and cause = ${cause} order by id`,
    /** Returns the SMS that are sent when the window has ended. */
    async inMaintenance(work: () => Promise<unknown>) {
      const { body } = await api.operator('POST', '/v1/maintenance-windows', {
        customer_id: monitor.customerId,
        name: 'Move',
        starts_at: isoTime(Date.now()),
        ends_at: isoTime(Date.now() + hourMs),
      })
      await work()
      await api.operator('DELETE', `/v1/maintenance-windows/${body.id}`)
      return await smsAfter(301)
    },
  }
}

const both = ['eu', 'us']
const noMx = [result('mx', 'bad', 'mx_missing')]
const goodMx = [result('mx', 'good')]

async function watchDomain(policy?: object, options?: Parameters<typeof checkedDomain>[1]) {
  const domain = await checkedDomain(api, options)
  const { monitor } = domain
  await domain.askedAfter(3600)
  return {
    ...domain,
    ...(await storyOf(monitor, policy)),
    asked: async () => Object.keys(await domain.askedAfter(30)),
    async goDown(outcome: Outcome) {
      await monitor.report('eu', [{ outcome, agoS: 1230 }])
      await monitor.evaluate()
      await monitor.report('eu', [{ outcome, agoS: 600, cause: 'retest', attempt: 2 }])
      await monitor.report('us', [{ outcome, agoS: 600, ...(await monitor.job('us')) }])
      await monitor.evaluate()
    },
  }
}

describe('MX records that are missing for half a minute give only DOWN and UP', () => {
  test('if the warning opens just after the recovery', async () => {
    const { monitor, goDown, report, smsAfter } = await watchDomain({ severe_warnings_by_sms: true })
    await goDown('dns')
    const sent = await smsAfter(0)
    await report(['eu'], noMx)
    await monitor.recover()
    sent.push(...(await smsAfter(1)))
    await report(['us'], noMx)
    sent.push(...(await smsAfter(0)), ...(await smsAfter(120)))
    // The resolvers still remember that there was no record.
    await report(both, noMx)
    sent.push(...(await smsAfter(60)))
    await report(both, goodMx)
    expect([...sent, ...(await smsAfter(3600))]).toEqual(['DOWN', 'UP'])
  })

  test('if the outage shows another cause', async () => {
    const { monitor, goDown, report, smsAfter } = await watchDomain({ severe_warnings_by_sms: true })
    await goDown('timeout')
    await report(both, noMx)
    const sent = await smsAfter(0)
    await monitor.recover()
    sent.push(...(await smsAfter(120)))
    await report(both, goodMx)
    expect([...sent, ...(await smsAfter(3600))]).toEqual(['DOWN', 'UP'])
  })
})

describe('when no test has failed', () => {
  async function released(regions = both) {
    const story = await watchDomain(undefined, { regions })
    await story.report(regions, noMx)
    expect(await story.smsAfter(0)).toEqual([])
    expect([await story.smsAfter(120), await story.asked()]).toEqual([[], regions])
    return story
  }

  test('a warning that two locations confirm is sent at once', async () => {
    const { report, smsAfter } = await released()
    await report(['eu'], noMx)
    expect(await smsAfter(5)).toEqual([])
    await report(['us'], noMx)
    expect(await smsAfter(5)).toEqual(['WARNING'])
  })

  test("one location's repair is no confirmation, although the warning is still open", async () => {
    const { report, smsAfter } = await released(['eu', 'us', 'ap'])
    await report(['eu'], goodMx)
    expect(await smsAfter(5)).toEqual([])
    await report(['us'], goodMx)
    expect(await smsAfter(3600)).toEqual([])
  })

  test('without an answer, it asks once and is sent after 5 minutes', async () => {
    const { smsAfter, asked } = await released()
    expect([await smsAfter(290), await asked(), await smsAfter(10)]).toEqual([[], [], ['WARNING']])
  })
})

test('a warning that outlasts its outage is sent 5 minutes after it, once confirmed', async () => {
  const { monitor, goDown, report, smsAfter, asked } = await watchDomain()
  await goDown('dns')
  await report(both, noMx)
  await monitor.recover()
  await smsAfter(0)
  expect([await smsAfter(300), await asked()]).toEqual([[], both])
  await report(both, noMx)
  expect(await smsAfter(5)).toEqual(['WARNING'])
})

test('a later step is not woken for a problem that was repaired since the first', async () => {
  const steps = [{ after_s: 0 }, { after_s: 600 }]
  const { report, smsAfter, asked } = await watchDomain({ escalate_warnings: true }, { steps })
  await report(both, [result('spf', 'bad', 'spf_duplicate')])
  expect([await smsAfter(0), await smsAfter(601), await asked()]).toEqual([['WARNING'], [], both])
  await report(both, [result('spf', 'good')])
  expect(await smsAfter(3600)).toEqual(['CLEARED'])
})

describe.each([
  ['repaired', true, []],
  ['still there', false, ['WARNING']],
])('after maintenance, a problem that is %s', (_, isRepaired, expected) => {
  const spf = (check: 'spf' | 'message_spf', isGood: boolean) => [
    isGood ? result(check, 'good') : result(check, 'bad', 'spf_duplicate'),
  ]

  test('in a DNS record', async () => {
    const { report, inMaintenance, smsAfter, asked, jobs } = await watchDomain()
    expect(await inMaintenance(() => report(both, spf('spf', false)))).toEqual([])
    expect([await asked(), (await jobs('test_now')).length]).toEqual([both, 0])
    await report(both, spf('spf', isRepaired))
    expect([await smsAfter(5), await smsAfter(3600)]).toEqual([expected, []])
  })

  test("in the domain's messages", async () => {
    const { sample, inMaintenance, smsAfter, jobs } = await watchDomain()
    expect(await inMaintenance(() => sample(both, spf('message_spf', false)))).toEqual([])
    expect(await jobs('test_now')).toHaveLength(2)
    await sample(both, spf('message_spf', isRepaired))
    expect([await smsAfter(5), await smsAfter(3600)]).toEqual([expected, []])
  })

  test('in a certificate', async () => {
    const { monitor, see } = await watchService(api)
    const { inMaintenance, smsAfter, jobs } = await storyOf(monitor)
    expect(await inMaintenance(() => see(withCertificate(10)))).toEqual([])
    expect(await jobs('test_now')).toHaveLength(3)
    const detail = withCertificate(isRepaired ? 89 : 10)
    await monitor.report('eu', [{ outcome: 'ok', agoS: 0, tookS: 0, cause: 'open', detail }])
    expect([await smsAfter(5), await smsAfter(3600)]).toEqual([expected, []])
  })

  test('in a route', async () => {
    const monitor = await WatchedMonitor.create(api, { regions: ['eu'] })
    const { inMaintenance, smsAfter, jobs } = await storyOf(monitor)
    async function answer(outcome: Outcome, agoS: number) {
      await orderRouteChecks(monitor.context)
      const started_at = Date.now() - agoS * 1000
      const times = { started_at, returned_at: null, finished_at: started_at, clock_offset_ms: null }
      const job = { monitor_id: monitor.id, job_id: (await jobs('routes')).at(-1)?.id }
      const route = { mx: 'mx2.customer.example', family: 'ipv4' } as const
      const test = { id: newId(), ...job, ...times, route, outcome, rtt_ms: null, detail: {} }
      await api.admin`update jobs set created_at = ${started_at} where id = ${job.job_id}`
      expect(await ingestRouteTests(monitor.context, monitor.probe('eu'), [test])).toEqual([])
      await monitor.reviewWarnings()
    }
    await inMaintenance(async () => {
      for (const agoS of [7200, 3600]) {
        await api.admin`update route_surveys set due_at = now() where monitor_id = ${monitor.id}`
        await answer('refused', agoS)
      }
    })
    expect(await smsAfter(120)).toEqual([])
    await answer(isRepaired ? 'ok' : 'refused', 0)
    expect(await jobs('routes')).toHaveLength(3)
    expect([await smsAfter(5), await smsAfter(3600)]).toEqual([expected, []])
  })

  test('in a registration', async () => {
    await api.admin`delete from domain_monitors`
    await api.admin`delete from domains`
    const { registry, set, work } = await registryScene(api)
    await work()
    await dropEarlierAlerts(api.admin)
    const { inMaintenance, smsAfter } = await watchDomain()
    registry.domains['customer.example'] = { days: 10 }
    await set({ rdap_enabled: true })
    expect(await inMaintenance(work)).toEqual([])
    if (isRepaired) registry.domains['customer.example'] = { days: 200 }
    await work()
    expect([await smsAfter(5), await smsAfter(3600)]).toEqual([expected, []])
  })
})

test.each([
  ['repaired', 'ok', []],
  ['still there', 'not_run', ['WARNING']],
] as const)('a summary waits for a test of a problem that is %s', async (_, outcome, expected) => {
  const monitor = await WatchedMonitor.create(api, { regions: ['eu'] })
  const { smsAfter, jobs } = await storyOf(monitor)
  const detail = { reason_code: 'sender_refused', dsn_words: '550 5.7.1 Listed' } as const
  await monitor.report('eu', [{ outcome: 'not_run', agoS: 900, tookS: 1, cause: 'open', detail }])
  expect([await smsAfter(0), await smsAfter(60)]).toEqual([[], []])
  expect(await jobs('test_now')).toHaveLength(1)
  await monitor.report('eu', [
    { outcome, agoS: 0, tookS: 0, cause: 'open', ...(outcome !== 'ok' && { detail }) },
  ])
  expect([await smsAfter(5), await smsAfter(3600)]).toEqual([expected, []])
})

test('all recipients share one check, for which only people wait', async () => {
  const { monitor, see } = await watchService(api)
  const methods = ['+61400000001', '+61400000002'].map((address) => ({ kind: 'sms', address }))
  await api.operator('PATCH', `/v1/contacts/${monitor.contactId}`, { methods })
  const { inMaintenance, jobs } = await storyOf(monitor)
  expect(await inMaintenance(() => see(withCertificate(10)))).toEqual([])
  expect(await jobs('test_now')).toHaveLength(3)
  const pages = await api.admin<ClaimedNotification[]>`
    select *, created_at as created_ms from pages where customer_id = ${monitor.customerId}`
  expect(pages).toHaveLength(2)
  const held = { ...(pages[0] as ClaimedNotification), recipient: 'operator' }
  const stopBy = async (channel: ClaimedNotification['channel']) => {
    const notification = { ...held, channel }
    return await awaitsCheck({
      sql: monitor.sql,
      notification,
      queued: await readQueued(monitor.sql, notification),
    })
  }
  expect([await stopBy('ntfy'), await stopBy('webhook')]).toMatchObject([{ reason: 'check' }, null])
  const listed = await api.operator('GET', `/v1/pages?finding_id=${held.finding_id}`)
  expect(listed.body.data[0]).toMatchObject({
    state: 'pending',
    hold: { reason: 'check', until: listed.body.data[0].due_at },
    last_failure: null,
  })
})
