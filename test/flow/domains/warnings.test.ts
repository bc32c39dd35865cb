/** From the probes' reports to warnings, the domain's page and its metrics. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { takeDomainResults } from '../../../coordinator/flow/domains/take-results.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { checkedDomain, mx, result } from '../../support/samples/checked-domain.ts'
import { addIncident, addProbe } from '../../support/samples/records.ts'
import { newId } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())

const both = ['eu', 'us']
const kinds = (warnings: Json[]) => warnings.map(({ kind }) => kind)

test('a domain says what it lacks, what was not checked, and why', async () => {
  const { report, sample, show } = await checkedDomain(api)
  await report(both, [
    result('mx', 'good'),
    result('spf', 'good'),
    result('dmarc', 'absent', 'dmarc_missing'),
  ])
  expect(await show()).toMatchObject({
    status: 'good',
    lacking: ['dmarc'],
    not_checked: { length: 5 },
    not_checked_reasons: [{ reason: expect.stringContaining('No message') }],
  })
  await sample(both, [result('message_spf', 'unknown', 'null_sender')])
  expect((await show()).not_checked_reasons[0]).toMatchObject({
    checks: ['message_spf'],
    fix: expect.stringContaining('--envelope-from'),
  })
})

test('a broken record and the messages that fail because of it are one warning, and no outage', async () => {
  const { monitor, report, sample, findings, show } = await checkedDomain(api)
  await api.operator('PATCH', `/v1/escalation-policies/${monitor.policyId}`, { warnings: 'all_channels' })
  const broken = [result('spf', 'bad', 'spf_duplicate'), result('dmarc', 'absent', 'dmarc_missing')]
  await report(['eu'], broken)
  expect([await findings(), (await show()).status]).toEqual([[], 'suspected'])
  await report(['us'], broken)
  await sample(both, [
    result('message_spf', 'bad', 'spf_duplicate'),
    result('message_dmarc', 'bad', 'dmarc_fails_enforced'),
  ])
  expect(await findings()).toMatchObject([
    { kind: 'spf', urgency: 'high', regions: both, text: expect.stringMatching(/is bad\..*Gmail.*Merge/) },
  ])
  expect((await show()).checks).toMatchObject([
    { check: 'spf', status: 'bad', locations: [{ region: 'eu' }, { region: 'us' }] },
    { check: 'dmarc', status: 'advice', fix: expect.stringContaining('v=DMARC1') },
  ])
  const shown = (await api.operator('GET', `/v1/monitors/${monitor.id}`)).body
  expect([shown.decision, kinds(shown.notices)]).toEqual(['up', ['spf', 'spf']])
  const metrics = await api.operator('GET', `/v1/metrics?customer_id=${monitor.customerId}`)
  expect(metrics.body).toMatch(
    /^mailscout_domain_check\{.*domain="customer.example".*check="spf",status="bad"\} 1$/m,
  )

  await report(both, [result('spf', 'good')])
  expect(kinds(await findings())).toEqual(['spf'])
  await sample(both, [result('message_spf', 'good'), result('message_dmarc', 'good')])
  expect([await findings(), (await show()).status]).toEqual([[], 'good'])
  const sent = await api.admin`select kind from pages where customer_id = ${monitor.customerId} order by id`
  expect(sent.map(({ kind }) => kind)).toEqual(['warning', 'warning_cleared'])
})

test('a DNS failure leaves a warning open, marked as unobserved', async () => {
  const { report, findings } = await checkedDomain(api)
  await report(both, [result('dane', 'bad', 'dane_mismatch')])
  await report(both, [result('dane', 'unknown')])
  expect(await findings()).toMatchObject([{ kind: 'dane', unobserved_since: expect.any(String) }])
})

test('two monitors of a domain send one notification, and another domain sends its own', async () => {
  const first = await checkedDomain(api)
  const beside = first.monitor
  await api.operator('PATCH', `/v1/escalation-policies/${beside.policyId}`, { warnings: 'all_channels' })
  const second = await checkedDomain(api, { beside, settings: { target: { address: 'b@Customer.example' } } })
  const other = await checkedDomain(api, { beside, settings: { target: { address: 'a@other.example' } } })
  expect(second.id).toBe(first.id)
  for (const domain of [first, other]) await domain.report(both, [result('dnssec', 'bad', 'dnssec_broken')])
  expect(kinds(await second.findings())).toEqual(['dnssec'])
  expect(await api.admin`select from pages where customer_id = ${beside.customerId}`).toHaveLength(2)
})

test('one message counts once, and only for the domain that the monitor has now', async () => {
  const { sample, findings, show } = await checkedDomain(api, { regions: ['eu'] })
  const changed = [result('message_dkim', 'bad', 'dkim_body_changed')]
  await sample(['eu', 'eu'], changed, { test_id: newId() })
  await sample(['eu'], changed, { domain: 'former.example' })
  expect(await findings()).toEqual([])
  await sample(['eu'], changed)
  expect(kinds(await findings())).toEqual(['dkim'])
  expect((await show()).monitors).toMatchObject([
    { message: { address: '192.0.2.25', selectors: ['s1._domainkey.customer.example'] } },
  ])
})

test('reports from a probe that does not test the domain are ignored', async () => {
  const { id, monitor, show } = await checkedDomain(api)
  const stranger = await addProbe(api.admin, 'elsewhere')
  await takeDomainResults(monitor.context, stranger.id, {
    domain_id: id,
    results: [result('mx', 'good')],
    records: [],
  })
  expect(await show()).toMatchObject({ status: 'unknown', checked_at: null, checks: [] })
})

test('a change is stored with its old and new values, and shown on the incident that follows', async () => {
  const { id, monitor, report, show } = await checkedDomain(api)
  await report(both, [], [mx('10 old.example')])
  await report(both, [], [mx('10 new.example')])
  const change = { kind: 'mx', before: ['10 old.example'], after: ['10 new.example'] }
  expect((await api.operator('GET', `/v1/domains/${id}/changes`)).body.data).toMatchObject([change])
  expect((await show()).records).toMatchObject([{ values: change.after }])

  const incident = await addIncident(
    api.admin,
    { id: monitor.id, customer_id: monitor.customerId },
    monitor.probe('eu').id,
    'DNS2',
  )
  const shownAfter = async (minutes: number) => {
    await api.admin`
      update incidents set since_at = now() + ${minutes} * interval '1 min', opened_at = now() + ${minutes} * interval '1 min'
      where id = ${incident.id}`
    return (await api.operator('GET', `/v1/incidents/${incident.id}/domain-changes`)).body.data
  }
  expect(await shownAfter(12)).toMatchObject([{ ...change, text: 'MX changed 12 minutes before' }])
  expect([await shownAfter(-60), await shownAfter(25 * 60)]).toEqual([[], []])
})

test('domains are found by name as typed, and by whether they have a problem', async () => {
  const { id, monitor, report } = await checkedDomain(api, {
    settings: { target: { address: 'a@xn--bcher-kva.example' } },
  })
  const found = async (filter: string) =>
    (await api.operator('GET', `/v1/domains?customer_id=${monitor.customerId}&${filter}`)).body.data.map(
      (one: Json) => one.id,
    )
  expect([
    await found(`search=${encodeURIComponent('Anna@Bücher.example')}`),
    await found('search=%25'),
  ]).toEqual([[id], []])
  expect(await found('bad=true')).toEqual([])
  await report(both, [result('mx', 'bad', 'mx_null')])
  expect([await found('bad=true'), await found('bad=false')]).toEqual([[id], []])
})
