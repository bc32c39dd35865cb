/** What a customer can read of an incident names none of the operator's people. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { alicesPhone, linkIn, publicUrl } from '../../support/alerting/phone-links.ts'
import { startTeam } from '../../support/alerting/team.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { type Ask, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import type { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

const name = 'Sam Staffer'
let api: TestApi
let team: Awaited<ReturnType<typeof startTeam>>
let sam: Ask
let samsKeyId: string
beforeAll(async () => {
  api = await startTestApi({ publicUrl })
  team = await startTeam(api)
  const { id, key } = await team.must('POST', 'api-keys', { scope: 'operator', name })
  sam = api.as(key)
  samsKeyId = id
})
afterAll(() => api?.stop())
beforeEach(() => dropEarlierAlerts(api.admin))

let customers = 0
async function outage(hasTeam: boolean) {
  const monitor = await team.watch(`shop${customers++}`, { isOwn: true })
  if (!hasTeam) await api.admin`update monitors set team_policy_id = null where id = ${monitor.id}`
  const id = await monitor.goDown()
  const link = linkIn((await team.sentAfter(0)).find(({ to }) => to === alicesPhone))
  return { monitor, id, link }
}

const keyOf = async ({ customerId }: WatchedMonitor, keyName = 'Portal') =>
  api.as(
    (await team.must('POST', 'api-keys', { scope: 'customer', customer_id: customerId, name: keyName })).key,
  )

async function textAt(ask: Ask, paths: string[]): Promise<string> {
  const answers = await Promise.all(paths.map((path) => ask('GET', `/v1/${path}`)))
  expect(answers.map(({ status }) => status)).toEqual(paths.map(() => 200))
  return JSON.stringify(answers.map(({ body }) => body))
}

type Outage = Awaited<ReturnType<typeof outage>>
const acts: [string, (of: Outage) => Parameters<Ask>][] = [
  ['acknowledges', ({ id }) => ['POST', `/v1/incidents/${id}/acknowledge`, {}]],
  ['closes the incident', ({ id }) => ['POST', `/v1/incidents/${id}/resolve`, {}]],
  ['pauses the monitor', ({ monitor }) => ['POST', `/v1/monitors/${monitor.id}/pause`, {}]],
  ['pauses the customer', ({ monitor }) => ['POST', `/v1/customers/${monitor.customerId}/pause`, {}]],
  ['deletes the monitor', ({ monitor }) => ['DELETE', `/v1/monitors/${monitor.id}`]],
]

for (const hasTeam of [false, true])
  test.each(acts)(
    `only the operator reads who %s, ${hasTeam ? 'with' : 'without'} a team`,
    async (_, act) => {
      const of = await outage(hasTeam)
      expect((await sam(...act(of))).status).toBeLessThan(300)
      await team.sentAfter(0)
      const incident = ['', '/events', '/account', '/escalation'].map((tail) => `incidents/${of.id}${tail}`)
      const lists = ['incidents', 'monitors', 'pages', 'audit-log']
      const readable = [
        await textAt(await keyOf(of.monitor), [...incident, ...lists]),
        await textAt(sam, [`incidents/${of.id}/account?for=customer`]),
        (await api.app.inject(of.link)).body,
        // Webhooks and all other messages are written from these.
        JSON.stringify(
          await api.admin`select text, facts from pages where customer_id = ${of.monitor.customerId}`,
        ),
      ]
      for (const text of readable) expect(text).not.toMatch(new RegExp(`${name}|${samsKeyId}`))
      expect(await textAt(sam, incident)).toContain(name)
      expect(await textAt(sam, [`audit-log?customer_id=${of.monitor.customerId}`])).toContain(name)
    },
  )

test("a customer's own person is named, also with the name of one of the operator's", async () => {
  const { monitor, id } = await outage(false)
  const namesake = await keyOf(monitor, name)
  expect((await namesake('POST', `/v1/incidents/${id}/acknowledge`, {})).body.acknowledged_by).toBe(name)
  for (const path of [`incidents/${id}/account`, `incidents/${id}/events`, 'audit-log'])
    expect(await textAt(namesake, [path])).toContain(name)
})

test("whoever is one of the customer's contacts acknowledges as that contact", async () => {
  const { monitor, id } = await outage(false)
  const { id: keyId, key } = await team.must('POST', 'api-keys', { scope: 'operator', name: 'A. Admin' })
  await api.admin`update api_keys k set contact_owner_id = c.customer_id, contact_id = c.id from contacts c
    where k.id = ${keyId} and c.customer_id = ${monitor.customerId} and c.name = 'Alice'`
  await api.as(key)('POST', `/v1/incidents/${id}/acknowledge`, {})
  expect((await (await keyOf(monitor))('GET', `/v1/incidents/${id}`)).body.acknowledged_by).toBe('Alice')
})

test('an unconfirmed incident does not say who has postponed its alert', async () => {
  const { monitor, id } = await outage(false)
  await api.admin`update incidents set kind = 'unconfirmed' where id = ${id}`
  await api.admin`update escalations set progress = '{}' where subject_id = ${id}`
  expect((await sam('POST', `/v1/incidents/${id}/acknowledge`, {})).body.acknowledged_by).toBe(name)
  const text = await textAt(await keyOf(monitor), [`incidents/${id}`, `incidents/${id}/events`])
  expect(text).toContain('"acknowledged_by":"operator"')
  expect(text).not.toContain(name)
})

test('nor does a customer read who has handled a warning or a drill', async () => {
  const monitor = await team.watch('lodge', { isOwn: true })
  const [warning] = await api.admin`
    insert into findings (customer_id, id, monitor_id, kind, key, urgency, facts, since, opened_at, flapping,
      notified)
    values (${monitor.customerId}, gen_random_uuid(), ${monitor.id}, 'responder_outdated', '', 'high',
      '{"root_key": "key", "servers": []}', now(), now(), false, false)
    returning id`
  const drill = (await sam('POST', '/v1/drills', { escalation_policy_id: monitor.policyId })).body
  const paths = [`findings/${warning?.id}`, `drills/${drill.id}`]
  for (const path of [...paths.map((one) => `${one}/acknowledge`), `${paths[0]}/mute`])
    expect((await sam('POST', `/v1/${path}`, {})).status).toBe(200)
  expect(await textAt(await keyOf(monitor), [...paths, 'findings', 'drills'])).not.toContain(name)
  expect((await textAt(sam, paths)).match(/_by":"Sam Staffer/g)).toHaveLength(4)
})
