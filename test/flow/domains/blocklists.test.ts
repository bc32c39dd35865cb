/** Switching blocklists on, and listings of the probes' own addresses. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { blocklistOf } from '../../../common/deliverability/blocklists.ts'
import { reviewListedProbes } from '../../../coordinator/flow/domains/listed-probes.ts'
import { takeDomainResults } from '../../../coordinator/flow/domains/take-results.ts'
import type { InstallationSettings } from '../../../coordinator/settings/installation-settings.ts'
import { takeRequests } from '../../../coordinator/store/domains/schedule.ts'
import { type Json, startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { orderDomainChecks } from '../../support/coordinator/queues.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { checkedDomain, result } from '../../support/samples/checked-domain.ts'
import { reviewInstallation } from '../../support/warnings/installation.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())

const save = (...blocklists: object[]) => api.operator('PATCH', '/v1/settings', { blocklists })
const loaded = async (settings = testSettings()) => {
  await settings.load(api.database.system)
  return settings.blocklists.map(blocklistOf)
}

test('none is on by default, and a key is never shown, even if it was pasted with the zone', async () => {
  expect((await api.operator('GET', '/v1/settings')).body.blocklists).toEqual([])
  const { body } = await save({ zone: ' abc123.ZEN.dq.spamhaus.net. ' }, { zone: 'bl.spamcop.net' })
  expect(body.blocklists).toEqual([
    { zone: 'zen.dq.spamhaus.net', secret: '********' },
    { zone: 'bl.spamcop.net' },
  ])
  await save(...body.blocklists)
  expect(await loaded()).toEqual([
    { name: 'zen.dq.spamhaus.net', zone: 'abc123.zen.dq.spamhaus.net', codes: 'spamhaus' },
    { name: 'bl.spamcop.net', zone: 'bl.spamcop.net', codes: 'standard' },
  ])
})

test('codes can be added to a list without entering its key again', async () => {
  const { body } = await save({ zone: 'abc.combined.mail.abusix.zone' })
  await save({ ...body.blocklists[0], codes: '127.0.0.[2..4]' })
  expect(await loaded()).toMatchObject([
    { name: 'combined.mail.abusix.zone', zone: 'abc.combined.mail.abusix.zone', listing: '127.0.0.[2..4]' },
  ])
})

test.each([
  [[{ zone: 'bl.example', codes: '2-4' }], 'start with 127'],
  [[{ zone: 'list.dnswl.org' }], 'allow list'],
  [[{ zone: 'key.dbl.dq.spamhaus.net' }], 'lists domain names'],
  [[{ zone: 'dnsbl.sorbs.net' }], 'shut down'],
  [[{ zone: '192.0.2.1' }], 'must be a DNS zone'],
  [[{ zone: 'bl.example' }, { zone: 'BL.example' }], 'twice'],
  [[{ zone: 'bl.example', secret: 'two words' }], 'letters, digits'],
  [[{ zone: 'other.example', secret: '********' }], 'must be entered in full'],
])('%j is refused', async (lists, reason) => {
  expect(await save(...lists)).toMatchObject({
    status: 400,
    body: { detail: expect.stringContaining(reason) },
  })
})

test('a listed probe shows in readiness, and the operator is notified once', async () => {
  await save({ zone: 'bl.example' })
  const { monitor } = await checkedDomain(api)
  const { context } = monitor
  await loaded(context.settings as InstallationSettings)
  const eu = monitor.probe('eu').id
  const us = monitor.probe('us').id
  const sending = { addresses: ['192.0.2.9'], dkim: null }
  await api.admin`update probes set health = health || ${api.admin.json({ sending })} where id = ${eu}`
  await reviewListedProbes(context)
  await orderDomainChecks(context)
  const [request] = await takeRequests(monitor.sql, us)
  expect(request).toMatchObject({ customer_id: null, addresses: [{ address: '192.0.2.9', shared: false }] })

  const readinessAfter = async (status: 'good' | 'bad') => {
    const results = [
      result('blocklist', status, status === 'bad' ? 'listed' : undefined, '192.0.2.9 bl.example'),
    ]
    for (const probe of [eu, us]) {
      await takeDomainResults(context, probe, { domain_id: request?.domain_id ?? '', results, records: [] })
      await reviewInstallation({ ...context, setup: testSetup() })
    }
    return (await api.operator('GET', '/v1/readiness')).body.items.find(
      ({ id }: Json) => id === 'listed_probes',
    )
  }
  await readinessAfter('bad')
  expect(await readinessAfter('bad')).toMatchObject({ status: 'warning', concerns: { first: [{ id: eu }] } })
  expect([...(await api.admin`select recipient, text from pages where kind = 'probe_listed'`)]).toEqual([
    { recipient: 'operator', text: expect.stringMatching(/^PROBE LISTED .*The blocklist check is bad/) },
  ])
  expect(await readinessAfter('good')).toBeUndefined()
  expect((await api.operator('GET', '/v1/domains')).body.data).toHaveLength(1)
})

test('a list that no location can use shows in readiness, once that lasts', async () => {
  await save({ zone: 'bl.example' })
  const { report } = await checkedDomain(api)
  const subject = '192.0.2.25 bl.example'
  const refused = [result('blocklist', 'unknown', 'blocklist_unusable', subject)]
  const shown = async () =>
    (await api.operator('GET', '/v1/readiness')).body.items.find(({ id }: Json) => id === 'blocklists')
  await report(['eu', 'us', 'eu'], refused)
  expect(await shown()).toBeUndefined()
  await report(['eu'], refused)
  expect(await shown()).toMatchObject({ status: 'warning', finding: refused[0]?.detail })
  await report(['us'], [result('blocklist', 'good', undefined, subject)])
  expect(await shown()).toBeUndefined()
})
