/** A server's queue figures, as history and as Prometheus metrics. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { ServerReport } from '../../../common/wire/server-report.ts'
import { tidyUp } from '../../../coordinator/store/db/housekeeping.ts'
import { type Ask, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import {
  counted,
  deferral,
  providerCounts,
  queueOf,
  serverReport,
} from '../../support/samples/server-reports.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

async function reported(ask: Ask, ...reports: Partial<ServerReport>[]): Promise<string> {
  const { id, token } = (await ask('POST', '/v1/reporters', { name: 'mx1' })).body
  for (const one of reports) await api.as(token)('POST', '/v1/server-reports', serverReport(one))
  return id
}

test('the history keeps the highest figures of each step, for a week', async () => {
  const id = await reported(api.operator, { queue: queueOf(deferral()) }, { queue: null }, {})
  await api.admin`
    insert into queue_samples select ${id}, now() - days * interval '1 day', days, 0, 0, null, false
    from unnest('{2, 8}'::int[]) days`
  const steps = async (query = '') =>
    (await api.operator('GET', `/v1/reporters/${id}/history${query}`)).body.steps
  expect((await steps())[0]).toMatchObject({ messages: 312, deferred: 312, oldest_s: 2400 })
  expect((await steps('?hours=168'))[0]).toMatchObject({ messages: 2 })
  await tidyUp(api.database.system)
  expect(await api.admin`select from queue_samples where messages = 8`).toHaveLength(0)
  const { ask } = await api.customer('Other')
  expect((await ask('GET', `/v1/reporters/${id}/history`)).status).toBe(404)
})

test('metrics go to the owner, with texts escaped, and only while they are current', async () => {
  const acme = await api.customer('Acme')
  const metrics = async (ask: Ask, query = ''): Promise<string> =>
    (await ask('GET', `/v1/metrics${query}`)).body
  const operators = await reported(api.operator, {})
  expect(await metrics(acme.ask)).not.toContain('mailscout_reporter')
  const odd = deferral({ domain: 'a"} 1\nb\\' })
  const google = providerCounts('google', '..x')
  const traffic = counted({ providers: [google, google] })
  const id = await reported(acme.ask, { queue: queueOf(odd, odd), spool: null, ...traffic })
  const labels = `customer="Acme",reporter="mx1",reporter_id="${id}"`
  const lines = (await metrics(acme.ask)).split('\n').filter((line) => line.startsWith('mailscout_reporter'))
  expect(lines.slice(1).map((line) => line.replace('mailscout_reporter_', '').replace(labels, '…'))).toEqual([
    'running{…} 1',
    'queue_messages{…} 624',
    'queue_deferred{…} 624',
    'queue_held{…} 0',
    'queue_oldest_seconds{…} 2400',
    'queue_partial{…} 0',
    'log_partial{…} 0',
    'domain_deferred{…,domain="a\\"} 1 b\\\\"} 312',
    'provider_recipients{…,provider="google",outcome="delivered"} 2',
    'provider_recipients{…,provider="google",outcome="rejected"} 1',
  ])
  expect(await metrics(api.operator)).toContain(id)
  expect(await metrics(api.operator, '?customer_id=team')).toContain(operators)
  expect(await metrics(api.operator, '?customer_id=team')).not.toContain(id)
  expect((await acme.ask('GET', '/v1/metrics?customer_id=team')).status).toBe(403)
  await api.admin`update reporters set reported_at = now() - interval '11 minutes'`
  expect((await metrics(acme.ask)).match(/^mailscout_reporter_\w+/gm)).toEqual([
    'mailscout_reporter_last_report_timestamp_seconds',
  ])
})
