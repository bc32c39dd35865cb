/** The operator's team alongside the customers: its rota, and many incidents with one cause. */

import { afterEach, beforeEach, expect, test } from 'vitest'
import { teamId } from '../../../coordinator/core/access/team.ts'
import { alicesPhone, linkIn, sendDue } from '../../support/alerting/phone-links.ts'
import { annsPhone, bensPhone, sharedServer, startTeam } from '../../support/alerting/team.ts'
import { passAlertTime } from '../../support/alerting/time.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { withQuota } from '../../support/samples/warnings.ts'
import type { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
let team: Awaited<ReturnType<typeof startTeam>>
beforeEach(async () => {
  api = await startTestApi()
  team = await startTeam(api)
})
afterEach(() => api?.stop())

const fail = (monitor: WatchedMonitor) => monitor.goDown(undefined, sharedServer)
const lines = (sent: { to: string; text: string }[]) => sent.map(({ to, text }) => `${to} ${text}`)
const keyOf = async ({ customerId: customer_id }: WatchedMonitor) =>
  api.as((await team.must('POST', 'api-keys', { scope: 'customer', customer_id })).key)
const openLink = async (path: string, form?: string) => {
  const headers = { 'content-type': 'application/x-www-form-urlencoded' }
  return (
    await api.app.inject(form === undefined ? path : { method: 'POST', url: path, headers, payload: form })
  ).body
}

test('both policies run, and each acknowledgement stops only its own', async () => {
  const a = await team.watch('a', { isOwn: true })
  const b = await team.watch('b', { isOwn: true })
  const ofA = await a.goDown()
  const ofB = await b.goDown()
  expect((await team.sentAfter(0)).map(({ to }) => to).sort()).toEqual([
    alicesPhone,
    alicesPhone,
    annsPhone,
    annsPhone,
  ])
  const byCustomer = await (await keyOf(a))('POST', `/v1/incidents/${ofA}/acknowledge`, {})
  const byOperator = await team.must('POST', `incidents/${ofB}/acknowledge`, {})
  expect(byCustomer.body).toMatchObject({
    acknowledged_at: expect.any(String),
    team: { acknowledged_at: null },
  })
  expect(byOperator).toMatchObject({ acknowledged_at: null, team: { acknowledged_by: expect.any(String) } })
  expect(lines(await team.sentAfter(900))).toEqual([
    expect.stringMatching(/^\+61491570157 DOWN a\b.*nacknowledged (after )?15 min/),
  ])
  await a.recover()
  expect((await team.sentAfter(0)).map(({ to }) => to).sort()).toEqual([alicesPhone, annsPhone, bensPhone])
})

test.each([
  ['a key of her name', { name: 'Ann' }, false, []],
  ['single sign-on', { name: 'ann@example.org, that is Ann', person_name: 'Ann' }, false, []],
  ['an account of another name that is linked to her contact', { name: 'A. Lee' }, true, []],
  ["somebody else's key", { name: 'Ben' }, false, ['acknowledged']],
])('Ann is told of an acknowledgement unless it is her own: %s', async (_, names, isLinked, kinds) => {
  const methods = [{ kind: 'ntfy', address: 'https://ntfy.example/ann' }]
  await team.must('PATCH', `contacts/${team.ann.id}`, { methods })
  const { id: keyId, key } = await team.must('POST', 'api-keys', { scope: 'operator' })
  const link = isLinked ? { contact_id: team.ann.id, contact_owner_id: teamId } : {}
  await api.admin`update api_keys set ${api.admin({ ...names, ...link })} where id = ${keyId}`
  const monitor = await team.watch('a')
  const id = await fail(monitor)
  await monitor.evaluate()
  await api.admin`update pages set state = 'accepted', accepted_at = now()`
  await api.as(key)('POST', `/v1/incidents/${id}/acknowledge`, {})
  await monitor.evaluate()
  const told = await api.admin`select kind from pages where customer_id = ${teamId} order by id`
  expect(told.map(({ kind }) => kind)).toEqual(['down', ...kinds])
})

test('a customer sees that the team was alerted, and nothing of the team', async () => {
  const monitor = await team.watch('a')
  const id = await fail(monitor)
  const ask = await keyOf(monitor)
  await openLink(linkIn((await team.sentAfter(0))[0]), 'answer=have')
  expect((await team.must('GET', `incidents/${id}`)).team.acknowledged_by).toBe('Ann')
  const events = (await ask('GET', `/v1/incidents/${id}/events`)).body.data.map(({ type }: Json) => type)
  expect(events).toEqual(['opened', 'team_alerted', 'team_acknowledged', 'acknowledged'])
  const lists = ['incidents', `incidents/${id}/events`, `pages?incident_id=${id}`, 'audit-log', 'monitors']
  for (const path of [...lists, 'contacts', 'schedules', 'escalation-policies'])
    expect(JSON.stringify((await ask('GET', `/v1/${path}`)).body), path).not.toMatch(/Ann|Rota|Staff|6149157/)
  const refused = await Promise.all([
    ask('GET', '/v1/contacts?customer_id=team'),
    ask('POST', '/v1/escalation-policies', { customer_id: 'team', name: 'x', steps: team.policy.steps }),
    ask('PATCH', `/v1/monitors/${monitor.id}`, { team_policy_id: null }),
    ask('PATCH', `/v1/contacts/${team.ann.id}`, { name: 'x' }),
    ask('PATCH', `/v1/monitors/${monitor.id}`, { escalation_policy_id: team.policy.id }),
    ask('POST', '/v1/escalation-policies', { name: 'x', steps: [team.policy.steps[0]] }),
  ])
  expect(refused.map(({ status }) => status)).toEqual([403, 403, 403, 404, 400, 400])
})

test('the team is not a customer, is listed only on request, and its resources cannot be deleted while in use', async () => {
  for (const path of ['customers', 'contacts', 'escalation-policies', 'schedules'])
    expect((await team.must('GET', path)).data, path).toEqual([])
  expect((await team.must('GET', 'contacts?customer_id=team')).data).toMatchObject([
    { customer_id: teamId },
    {},
  ])
  const monitor = { name: 'x', kind: 'roundtrip', target: { address: 'a@x.example' } }
  expect((await api.operator('POST', '/v1/monitors', { ...monitor, customer_id: 'team' })).status).toBe(400)
  expect(
    (await api.operator('POST', '/v1/api-keys', { scope: 'customer', customer_id: 'team' })).status,
  ).toBe(400)

  const acme = await api.customer('Acme')
  const level = (await acme.ask('GET', '/v1/service-levels')).body.data[0]
  await team.must('PATCH', `service-levels/${level.id}`, { team_policy_id: team.policy.id })
  const created = (await acme.ask('POST', '/v1/monitors', monitor)).body
  expect(created).toMatchObject({ alerts_team: true, team_policy_id: null })
  expect(created.detection_bound_lacks).not.toContain('policy')
  const own = await team.must('POST', 'monitors', {
    ...monitor,
    customer_id: acme.id,
    team_policy_id: team.policy.id,
  })
  expect(own.team_policy_id).toBe(team.policy.id)
  const deletions = [
    `escalation-policies/${team.policy.id}`,
    `schedules/${team.schedule.id}`,
    `contacts/${team.ann.id}`,
  ]
  for (const path of deletions) expect((await api.operator('DELETE', `/v1/${path}`)).status, path).toBe(409)
})

test('an alert does not wait behind one whose incident is over', async () => {
  const a = await team.watch('a')
  const b = await team.watch('b')
  await fail(a)
  await team.sentAfter(0)
  await a.recover()
  expect(lines(await team.sentAfter(0))).toEqual([expect.stringContaining('UP a')])
  await fail(b)
  expect(lines(await team.sentAfter(0))).toEqual([expect.stringMatching(/ DOWN b\b/)])
})

test('one server: the first alert at once, one summary, one acknowledgement, one recovery', async () => {
  const hook = await team.add('contacts', {
    name: 'Hook',
    methods: [{ kind: 'webhook', address: 'https://hooks.example.com/' }],
  })
  const [first, second] = team.policy.steps
  await team.must('PATCH', `escalation-policies/${team.policy.id}`, {
    steps: [{ ...first, contact_ids: [hook.id] }, second],
  })
  const monitors = []
  for (const name of 'abcdefg') monitors.push(await team.watch(name))
  const [late, ...others] = monitors as [WatchedMonitor, ...WatchedMonitor[]]
  const sent = []
  for (const monitor of others) {
    await fail(monitor)
    sent.push(...(await team.sentAfter(1)))
  }
  sent.push(...(await team.sentAfter(120)))
  expect(lines(sent)).toEqual([
    expect.stringMatching(/^\+61491570156 DOWN b\b/),
    expect.stringMatching(
      /^\+61491570156 DOWN 5 more monitors at mx\.host\.example: c, d, e, f, g; b still down\. Cause: mail accepted, not back\. Ack Code \w+ https:/,
    ),
  ])
  expect(await api.admin`select from pages where channel = 'webhook' and due_at <= now()`).toHaveLength(6)
  expect(await api.admin`select from pages where kind = 'fleet'`).toHaveLength(0)

  const notification = await openLink(linkIn(sent[0]))
  expect(notification).toContain('6 monitors at mx.host.example')
  const lateId = await fail(late)
  expect(await team.sentAfter(1)).toEqual([])
  await openLink(
    linkIn(sent[0]),
    `answer=have&codes=${/name="codes" value="([^"]+)"/.exec(notification)?.[1]?.replaceAll(' ', '+')}`,
  )
  const open = (await team.must('GET', 'incidents?acknowledged=false&server=192.0.2.25')).data
  expect(open.map(({ id }: Json) => id)).toEqual([lateId])
  expect(lines(await team.sentAfter(300))).toEqual([
    expect.stringMatching(/^\+61491570156 DOWN 1 more monitor at mx\.host\.example: a; b, /),
  ])
  await team.must('POST', 'incidents/acknowledge', { ids: [lateId] })
  expect(await team.sentAfter(900)).toEqual([])

  const recoveries = []
  for (const monitor of monitors) {
    await monitor.recover()
    recoveries.push(...(await team.sentAfter(1)))
  }
  expect(lines([...recoveries, ...(await team.sentAfter(900))])).toEqual([
    '+61491570156 UP 7 monitors at mx.host.example: a, b, c, d, e, f, g',
  ])
})

test('a partial recovery waits 5 minutes and reads STILL DOWN, and the last one comes at once', async () => {
  const a = await team.watch('a')
  const b = await team.watch('b')
  for (const monitor of [a, b]) await fail(monitor)
  expect([...(await team.sentAfter(0)), ...(await team.sentAfter(120))]).toHaveLength(2)
  await a.recover()
  expect(await team.sentAfter(280)).toEqual([])
  expect(lines(await team.sentAfter(20))).toEqual([
    expect.stringContaining('STILL DOWN 1 monitor at mx.host.example'),
  ])
  await b.recover()
  expect(lines(await team.sentAfter(0))).toEqual([expect.stringContaining('UP b')])
})

test("a customer's own summary has only its own monitors, and survives a failed attempt", async () => {
  const a = await team.watch('a', { isOwn: true })
  const more = [
    await team.watch('b', { isOwn: true, beside: a }),
    await team.watch('c', { isOwn: true, beside: a }),
  ]
  const stranger = await team.watch('stranger', { isOwn: true })
  await api.admin`update monitors set team_policy_id = null`
  await fail(a)
  const [first] = await team.sentAfter(0)
  for (const monitor of [...more, stranger]) await fail(monitor)
  expect(lines(await team.sentAfter(0))).toEqual([expect.stringMatching(/ DOWN stranger\b/)])
  await passAlertTime(api.admin, 120)
  expect(await sendDue(a, () => Promise.reject(new Error('the gateway is down')))).not.toEqual([])
  expect(lines(await team.sentAfter(60))).toEqual([
    expect.stringContaining('DOWN 2 more monitors at mx.host.example: b, c; a still down.'),
  ])
  expect(await team.sentAfter(900)).toEqual([])
  expect(await openLink(linkIn(first))).not.toContain('stranger')
  expect((await team.must('GET', `pages?customer_id=${a.customerId}`)).data).toHaveLength(2)
})

test('an override gets the alert, and a gap in the rota escalates at once and shows in readiness', async () => {
  const a = await team.watch('a')
  const b = await team.watch('b')
  const path = `schedules/${team.schedule.id}`
  const [starts_at, ends_at] = [-1, 1].map((hours) => new Date(Date.now() + hours * 3_600_000).toISOString())
  const overridden = await team.must('POST', `${path}/overrides`, {
    contact_id: team.ben.id,
    starts_at,
    ends_at,
  })
  expect(overridden).toMatchObject({
    on_call: { contact_name: 'Ben', until: ends_at },
    next: { contact_name: 'Ann' },
  })
  await a.goDown()
  expect(await team.sentAfter(0)).toMatchObject([{ to: bensPhone }])

  await team.must('PATCH', path, { at_once: true, overrides: [], start_date: '2099-01-01' })
  const readiness = (await team.must('GET', 'readiness')).items.find(({ id }: Json) => id === 'on_call_gaps')
  expect(readiness.finding).toBe('Nobody is on call in a step of “Staff” now.')
  await b.goDown()
  expect(lines(await team.sentAfter(0))).toEqual([expect.stringMatching(/^\+61491570157 DOWN b\b/)])
})

test("maintenance also suppresses the team's alerts, and warnings reach the team if the customer has no policy", async () => {
  const monitor = await team.watch('a')
  await team.must('PATCH', `escalation-policies/${team.policy.id}`, { warnings: 'all_channels' })
  await monitor.report('eu', [{ outcome: 'ok', agoS: 2000, cause: 'open', detail: withQuota(81) }])
  await monitor.reviewWarnings()
  expect(lines(await team.sentAfter(0))).toEqual([
    expect.stringMatching(/^\+61491570156 WARNING a \(a\.example\): /),
  ])
  const [starts_at, ends_at] = [-0.01, 1].map((hours) =>
    new Date(Date.now() + hours * 3_600_000).toISOString(),
  )
  await team.must('POST', 'maintenance-windows', {
    customer_id: monitor.customerId,
    name: 'x',
    starts_at,
    ends_at,
  })
  await monitor.goDown()
  expect(await team.sentAfter(60)).toEqual([])
})

test('a calendar feed can be read without a key until it is replaced', async () => {
  const feed = async () =>
    new URL((await team.must('POST', `schedules/${team.schedule.id}/feed`, {})).url).pathname
  const old = await feed()
  const current = await feed()
  expect((await api.app.inject(old)).statusCode).toBe(404)
  expect((await openLink(current)).match(/SUMMARY:On call: (Ann|Ben) \(Rota\)/g)).toHaveLength(53)
})

test('a schedule with an unknown zone, date or contact is refused', async () => {
  for (const [change, field] of [
    [{ time_zone: 'Berlin' }, 'time_zone'],
    [{ start_date: '2027-02-30' }, 'start_date'],
    [{ contact_ids: ['0192f0c1-0000-7000-8000-000000000000'] }, 'contact_ids.0'],
  ] as const) {
    const answer = await api.operator('PATCH', `/v1/schedules/${team.schedule.id}`, change)
    expect(answer).toMatchObject({ status: 400, body: { errors: [{ field }] } })
  }
})
