/** Warnings from results to the API. What each kind shows in `notices` is tested with its evidence. */
import { readFile } from 'node:fs/promises'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import { tidyUp } from '../../../coordinator/store/db/housekeeping.ts'
import { selectionOf } from '../../../coordinator/store/queues/due-rows.ts'
import { Turns } from '../../../coordinator/store/queues/turns.ts'
import { claimDueReviews, warningReviews } from '../../../coordinator/store/warnings/reviews.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { reviewWarningsNext } from '../../support/coordinator/queues.ts'
import { server, watchService, withCertificate, withQuota } from '../../support/samples/warnings.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())

const reviewsOf = async ({ id }: WatchedMonitor) =>
  (await api.admin`select due_at from finding_reviews where monitor_id = ${id}`).map(({ due_at }) => due_at)
const localWarningsOf = async ({ id }: WatchedMonitor) =>
  (await api.operator('GET', `/v1/monitors/${id}`)).body.notices

describe('a warning', () => {
  test('keeps its id and `since` while its facts follow the tests', async () => {
    const { monitor, see, findings } = await watchService(api)
    await see(withQuota(81))
    const [first] = await findings()
    expect(first).toMatchObject({ kind: 'near_limit', state: 'open', monitor_name: 'Mail of Example' })
    await see(withQuota(83), ['us'])
    const text = 'the mailbox is 83 % full (warning threshold: 80 %)'
    expect(await findings()).toEqual([{ ...first, text, regions: ['us'] }])
    expect(await localWarningsOf(monitor)).toMatchObject([{ since: first.since, text }])
    await see(server)
    expect(await findings()).toMatchObject([{ id: first.id, state: 'closed', close_reason: 'cleared' }])
    expect(await reviewsOf(monitor)).toEqual([])
  })

  test('covers all rejected locations, while `notices` has an entry for each', async () => {
    const monitor = await WatchedMonitor.create(api)
    for (const region of ['eu', 'us'])
      await monitor.report(region, [{ outcome: 'blocked', agoS: 300, tookS: 1, cause: 'open' }])
    await monitor.report('ap', [{ outcome: 'ok', agoS: 200, cause: 'open' }])
    await monitor.evaluate()
    await monitor.reviewWarnings()
    const { body } = await api.operator('GET', `/v1/findings?monitor_id=${monitor.id}`)
    expect(body.data).toMatchObject([
      { regions: ['eu', 'us'], text: expect.stringMatching(/probe in eu .*Also affected: us$/) },
    ])
    expect(await localWarningsOf(monitor)).toMatchObject([{ region: 'eu' }, { region: 'us' }])
  })

  test('stays open, but leaves `notices`, while the server is unreachable', async () => {
    const { monitor, see, findings } = await watchService(api)
    await see(withCertificate(10))
    await monitor.report('eu', [{ outcome: 'unreachable', agoS: 50, tookS: 1, cause: 'open' }])
    await monitor.reviewWarnings()
    expect(await findings()).toMatchObject([{ state: 'open', unobserved_since: expect.any(String) }])
    expect(await localWarningsOf(monitor)).toEqual([])
  })

  const target = { host: 'other.acme.example', port: 993, tls: 'implicit' }
  test.each([
    ['monitor_paused', 'POST', '/pause', {}],
    ['monitor_deleted', 'DELETE', '', undefined],
    ['target_changed', 'PATCH', '', { target }],
  ])('closes at once with %s', async (close_reason, method, tail, body) => {
    const { monitor, see, findings } = await watchService(api)
    await see(withCertificate(10))
    expect((await api.operator(method, `/v1/monitors/${monitor.id}${tail}`, body)).status).toBeLessThan(300)
    expect(await findings()).toMatchObject([{ state: 'closed', close_reason }])
    await monitor.reviewWarnings()
    expect(await findings()).toMatchObject([{ state: 'closed', close_reason }])
    // With a new target it is pending, which gets a warning in time.
    expect(await reviewsOf(monitor)).toHaveLength(close_reason === 'target_changed' ? 1 : 0)
  })

  test('is removed 90 days after it closed, and with its customer', async () => {
    const { monitor, see, findings } = await watchService(api)
    await see(withQuota(81))
    await see(withCertificate(10))
    await api.admin`update findings set opened_at = now() - interval '100 days',
      closed_at = closed_at - interval '91 days' where monitor_id = ${monitor.id}`
    await tidyUp(monitor.sql)
    expect(await findings()).toMatchObject([{ kind: 'certificate_expires' }])
    await api.operator('DELETE', `/v1/customers/${monitor.customerId}`)
    await monitor.reviewWarnings()
    expect(await findings()).toEqual([])
  })
})

describe('the review', () => {
  test('is not requested by healthy results, and is scheduled for when a certificate needs it', async () => {
    const { monitor, report, see, findings } = await watchService(api)
    // A new monitor has a review scheduled, in case it never passes.
    await monitor.reviewWarnings('forced')
    await report(withCertificate(60))
    expect(await reviewsOf(monitor)).toEqual([])
    const detail = withCertificate(13)
    await see(detail)
    expect(await findings()).toEqual([])
    expect(await reviewsOf(monitor)).toEqual([Number(detail.certificate?.valid_until) - 12 * dayMs])
  })

  test('by one coordinator blocks another, but not a new result, which is reviewed next', async () => {
    const { monitor, report, findings } = await watchService(api)
    await report(withQuota(81))
    await monitor.sql.begin(async (sql) => {
      expect(await claimDueReviews(sql, selectionOf(sql, warningReviews), 100)).toMatchObject([
        { monitor_id: monitor.id },
      ])
      await report(withQuota(82))
      await reviewWarningsNext(monitor.context)
      expect(await findings()).toEqual([])
    })
    await monitor.reviewWarnings()
    expect(await findings()).toMatchObject([{ text: expect.stringContaining('82 %') }])
  })

  test("of one customer does not wait for another's backlog", async () => {
    const large = await watchService(api)
    const small = await watchService(api)
    const second = await watchService(api, large.monitor)
    for (const { report } of [large, second, small]) await report(withQuota(81))
    const turns = new Turns(1, { monotonicMs: () => 0 })
    const next = async () =>
      (
        await small.monitor.sql.begin((sql) =>
          claimDueReviews(sql, selectionOf(sql, warningReviews, { turns }), 1),
        )
      )[0]
    const order = [await next(), await next(), await next()].map((claimed) => claimed?.monitor_id)
    expect(order).toEqual([large, small, second].map(({ monitor }) => monitor.id))
  })
})

test('the API filters, paginates, mutes and unmutes', async () => {
  const { monitor, see, findings } = await watchService(api)
  await see(withQuota(81))
  await see(withCertificate(10))
  const [open, closed] = await findings()
  const list = async (query: string): Promise<Json> =>
    (await api.operator('GET', `/v1/findings?customer_id=${monitor.customerId}&${query}`)).body
  const post = ({ id }: Json, verb: string) => api.operator('POST', `/v1/findings/${id}/${verb}`)
  expect((await list('state=open')).data).toEqual([open])
  expect((await list('state=closed')).data).toEqual([closed])
  expect((await list('kind=near_limit')).data).toEqual([closed])
  expect((await list(`limit=1&cursor=${(await list('limit=1')).next_cursor}`)).data).toEqual([closed])
  expect(await list('kind=weather')).toMatchObject({ code: 'REQUEST_INVALID' })

  const { body: muted } = await post(open, 'mute')
  expect(muted).toMatchObject({ muted: true, muted_by: expect.any(String), state: 'open' })
  await see(withCertificate(10), ['us'])
  expect((await post(open, 'mute')).body).toMatchObject({ muted_at: muted.muted_at })
  expect((await list('muted=true')).data).toMatchObject([{ id: open.id }])
  expect(await localWarningsOf(monitor)).toHaveLength(1)
  await post(open, 'unmute')
  expect((await api.operator('GET', `/v1/findings/${open.id}`)).body).toMatchObject({ muted: false })
  expect((await post(closed, 'mute')).body).toMatchObject({ code: 'CONFLICT' })
  const { body: log } = await api.operator('GET', `/v1/audit-log?customer_id=${monitor.customerId}`)
  expect(log.data).toMatchObject([{ action: 'finding.unmute' }, { action: 'finding.mute' }])
})

test('the migration finds conditions that existed before it', async () => {
  const { monitor, report, findings } = await watchService(api)
  await report(withCertificate(10))
  await api.admin`drop table findings, finding_reviews cascade`
  await api.admin`alter table escalation_policies drop column escalate_warnings`
  for (const name of ['0041-findings', '0049-escalating-warnings']) {
    const path = `../../../coordinator/store/migrations/${name}.sql`
    await api.admin.unsafe(await readFile(new URL(path, import.meta.url), 'utf8'))
  }
  // As in 0060, 0083, 0091, 0132 and 0133, which cannot run twice.
  await api.admin`
    alter table findings add column reporter_id uuid, add column probe_id uuid, add column destination_id uuid,
      add column pending_seen_at timestamptz, add column gone_at timestamptz,
      add column muted_by_staff boolean, add column acknowledged_by_staff boolean,
      add column muted_by_id uuid, add column acknowledged_by_id uuid`
  await api.admin`alter table findings add column escalates boolean not null default false`
  await api.admin`update finding_reviews set due_at = due_at - interval '1 second'`
  await monitor.reviewWarnings()
  expect(await findings()).toMatchObject([{ kind: 'certificate_expires', state: 'open' }])
})
