/** The escalation ladder in the API. The transcripts compare its forecasts with what the engine then does. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { MailscoutError } from '../../../common/errors.ts'
import type { Ladder, LadderRung } from '../../../coordinator/contract/alerting/ladder.ts'
import { alicesPhone, linkIn, publicUrl, putBobOnCall, sendDue } from '../../support/alerting/phone-links.ts'
import { annsPhone, sharedServer, startTeam } from '../../support/alerting/team.ts'
import { dropEarlierAlerts, passAlertTime } from '../../support/alerting/time.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
let team: Awaited<ReturnType<typeof startTeam>>
beforeAll(async () => {
  api = await startTestApi()
  team = await startTeam(api)
})
afterAll(() => api.stop())
beforeEach(() => dropEarlierAlerts(api.admin))

const brief = (rungs: LadderRung[]) =>
  rungs.flatMap(({ recipients }) => recipients.map(({ name, status }) => `${name} ${status}`))

async function laddersOf(id: string, ask = api.operator) {
  const { ladders }: { ladders: Ladder[] } = (await ask('GET', `/v1/incidents/${id}/escalation`)).body
  return ladders.map((ladder) => ({
    ...ladder,
    taken: brief(ladder.taken),
    upcoming: brief(ladder.upcoming),
  }))
}

async function outage(policy: object = {}) {
  const monitor = await WatchedMonitor.create(api)
  monitor.context.publicUrl = publicUrl
  const bobsId = await putBobOnCall(monitor)
  const edit = (change: object) =>
    api.operator('PATCH', `/v1/escalation-policies/${monitor.policyId}`, change)
  await edit(policy)
  const id = await monitor.goDown()
  return { monitor, bobsId, id, edit, ladder: async () => (await laddersOf(id))[0] }
}

test('follows an alert from the queue to its receipt, the acknowledgement and the end', async () => {
  const { monitor, id, ladder } = await outage({ remind_after_s: 604_800 })
  expect(await ladder()).toMatchObject({
    taken: ['Alice sending'],
    upcoming: ['Bob planned'],
    continues: false,
  })
  await sendDue(monitor)
  for (const [delivery, status] of Object.entries({
    missing: 'sent',
    failed: 'failed',
    delivered: 'delivered',
  })) {
    await api.admin`update pages set delivery = ${delivery} where incident_id = ${id}`
    expect(await ladder()).toMatchObject({ taken: [`Alice ${status}`] })
  }
  const { acknowledged_by } = (await api.operator('POST', `/v1/incidents/${id}/acknowledge`, {})).body
  expect(await ladder()).toMatchObject({
    state: 'acknowledged',
    acknowledged_by,
    upcoming: ['Alice planned'],
  })
  await api.operator('POST', `/v1/incidents/${id}/resolve`, {})
  expect(await ladder()).toMatchObject({
    state: 'ended',
    taken: ['Alice delivered'],
    acknowledged_by,
    upcoming: [],
  })
})

test('an alert that no gateway has taken does not show as sent', async () => {
  const { monitor, ladder } = await outage()
  await sendDue(monitor, () => Promise.reject(new MailscoutError('GATEWAY_UNAVAILABLE', 'not there')))
  expect(await ladder()).toMatchObject({ taken: ['Alice retrying'], upcoming: ['Bob planned'] })
})

test('keeps the alerts to a removed person, and follows the edited or removed policy', async () => {
  const { monitor, bobsId, edit, ladder } = await outage()
  await sendDue(monitor)
  await edit({ steps: [{ after_s: 0, contact_ids: [bobsId] }] })
  await api.operator('DELETE', `/v1/contacts/${monitor.contactId}`)
  expect(await ladder()).toMatchObject({ taken: ['Alice sent'], upcoming: ['Bob planned'] })
  await api.admin`update monitors set escalation_policy_id = null where id = ${monitor.id}`
  expect(await ladder()).toMatchObject({ state: 'no_policy', taken: ['Alice sent'], upcoming: [] })
})

test('an endless policy shows its first and latest round, and counts the others', async () => {
  const { monitor, ladder } = await outage({ repeat_until_acknowledged: true })
  for (const seconds of [0, 300, 900, 300, 900]) {
    await passAlertTime(api.admin, seconds)
    await sendDue(monitor)
  }
  expect(await ladder()).toMatchObject({
    taken: ['Alice sent', 'Bob sent', 'Alice sent'],
    omitted_rounds: 1,
    upcoming: ['Bob planned', 'Alice planned'],
    continues: true,
  })
})

test("a customer's key and link show nothing of the team's people or of alerts to the operator", async () => {
  const monitor = await team.watch('acme', { isOwn: true })
  const id = await monitor.goDown()
  const sent = await team.sentAfter(0)
  await api.admin`
    insert into pages (customer_id, id, incident_id, kind, step, round, recipient, address, text, state, due_at)
    values (${monitor.customerId}, gen_random_uuid(), ${id}, 'unconfirmed', 0, 0, 'operator', '+61491570000', '',
      'failed', now())`
  const pageOf = async (phone: string) =>
    (await api.app.inject(linkIn(sent.find(({ to }) => to === phone)))).body
  expect(await laddersOf(id)).toMatchObject([
    { owner: 'team', taken: ['Ann sent'], upcoming: ['Ben planned'] },
    { owner: 'customer', taken: ['Alice sent', 'The operator failed'] },
  ])
  expect(await pageOf(annsPhone)).toMatch(/Next: Step 2.*Ben/)

  await team.must('POST', `incidents/${id}/acknowledge`, {})
  const { key } = await team.must('POST', 'api-keys', { scope: 'read', customer_id: monitor.customerId })
  expect(await laddersOf(id, api.as(key))).toMatchObject([
    { owner: 'customer', taken: ['Alice sent'], upcoming: [], acknowledged_by: null },
  ])
  expect(await pageOf(alicesPhone)).toContain('Step 1')
  expect(await pageOf(alicesPhone)).not.toMatch(/\bAnn\b|Ben|team&#39;s escalation|to the operator/)

  const leftToTeam = await (await team.watch('shop', { beside: monitor })).goDown()
  expect(await laddersOf(leftToTeam)).toMatchObject([{ owner: 'team' }])
  expect(await laddersOf(leftToTeam, api.as(key))).toEqual([])
})

test("the team's link does not say that its acknowledgement stops the customer's alerts", async () => {
  const monitor = await team.watch('hotel', { isOwn: true })
  await putBobOnCall(monitor)
  const id = await monitor.goDown()
  const url = linkIn((await team.sentAfter(0)).find(({ to }) => to === annsPhone))
  await team.must('POST', `incidents/${id}/acknowledge`, {})
  expect((await api.app.inject(url)).body).toMatch(/Nobody else on the team will be.*Next: Step 2.*Bob/s)
})

test("a group's link says which incident its ladders are about", async () => {
  for (const name of ['one', 'two'])
    await (await team.watch(name, { isOwn: true })).goDown(undefined, sharedServer)
  const url = linkIn((await team.sentAfter(0)).find(({ to }) => to === annsPhone))
  await team.sentAfter(400)
  expect((await api.app.inject(url)).body).toMatch(/2 monitors at.*escalation<\/h2>\s*<p[^>]*>For <bdi>one/s)
})

test("the link in an alert to the operator does not show the team's ladder", async () => {
  await (await team.watch('clinic', { isOwn: true })).becomeUnconfirmed()
  const [alert] = [...(await team.sentAfter(0)), ...(await team.sentAfter(700))]
  const { body } = await api.app.inject(linkIn(alert))
  expect(body).toMatch(/UNCONFIRMED.*Next: .*Alice/s)
  expect(body).not.toContain('The team')
})

async function acknowledgeWithoutLadder(url: string): Promise<void> {
  expect((await api.app.inject(url)).body).toMatch(/Alerts Bob now.*could not be loaded/s)
  const headers = { 'content-type': 'application/x-www-form-urlencoded' }
  const answer = await api.app.inject({ method: 'POST', url, headers, payload: 'answer=have' })
  expect(answer.statusCode).toBe(303)
}

test('the link opens and acknowledges while its ladder waits for the database', async () => {
  const { monitor, ladder } = await outage()
  const url = linkIn((await sendDue(monitor))[0])
  await api.admin.begin(async (sql) => {
    await sql`lock table fleet`
    await acknowledgeWithoutLadder(url)
    expect(await sql`select from pg_locks where relation = 'fleet'::regclass and not granted`).not.toEqual([])
  })
  expect(await ladder()).toMatchObject({ acknowledged_by: 'Alice' })
})

test('the link opens and acknowledges when its ladder fails', async () => {
  const { monitor, ladder } = await outage()
  const url = linkIn((await sendDue(monitor))[0])
  await api.admin`alter table fleet rename to gone`
  await acknowledgeWithoutLadder(url).finally(() => api.admin`alter table gone rename to fleet`)
  expect(await ladder()).toMatchObject({ acknowledged_by: 'Alice' })
})
