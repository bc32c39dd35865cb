/** A provider is asked once whether its own team wants its customers' outages. */
import { expect, onTestFinished, test } from 'vitest'
import { type Json, startTestApi } from '../../support/coordinator/api.ts'

const pager = { kind: 'ntfy', address: 'https://push.example/pager', token: 'tk_secret' }
const phone = { kind: 'sms', address: '+61491570156' }

async function begin() {
  const api = await startTestApi()
  onTestFinished(() => api.stop())
  const get = async (path: string): Promise<Json> => (await api.operator('GET', `/v1/${path}`)).body
  return {
    api,
    get,
    isAsked: async () => (await get('readiness')).items.some(({ id }: Json) => id === 'team_alerts'),
    answer: (wanted: boolean) => api.operator('PUT', '/v1/settings/team-alerts', { wanted }),
    teamPolicies: async () => (await get('service-levels')).data.map((level: Json) => level.team_policy_id),
  }
}

test("yes alerts the operator's destinations for every customer, also if it is sent twice", async () => {
  const { api, get, isAsked, answer } = await begin()
  await api.operator('PATCH', '/v1/settings', { operator_destinations: [phone, pager] })
  expect(await isAsked()).toBe(false)
  const customer_id = (await api.customer('Acme')).id
  const check = { customer_id, name: 'MX', kind: 'smtp', target: { host: 'mx.acme.example' } }
  const { body: monitor } = await api.operator('POST', '/v1/monitors', check)
  expect(await isAsked()).toBe(true)

  const answers = await Promise.all([answer(true), answer(true)])
  const { data: policies } = await get('escalation-policies?customer_id=team')
  const { data: contacts } = await get('contacts?customer_id=team')
  expect(answers.map(({ body }) => body.team_policy_id)).toEqual([policies[0].id, policies[0].id])
  expect(policies).toMatchObject([{ steps: [{ after_s: 0, contact_ids: [contacts[0].id] }] }])
  expect(contacts).toMatchObject([{ methods: [phone, { kind: 'ntfy', token: '********' }] }])
  expect((await get(`monitors/${monitor.id}`)).effective_team_policy_id).toBe(policies[0].id)
  expect(await isAsked()).toBe(false)

  const { id: _, etag: __, created_at: ___, team_policy_id, ...level } = (await get('service-levels')).data[0]
  const teamOf = async (fields: object) =>
    (await api.operator('POST', '/v1/service-levels', { ...level, ...fields })).body.team_policy_id
  expect(await teamOf({ name: 'later' })).toBe(team_policy_id)
  expect(await teamOf({ name: 'without', team_policy_id: null })).toBe(null)
})

test('no changes nothing, and is not asked again', async () => {
  const { api, isAsked, answer, teamPolicies } = await begin()
  await api.customer('Acme')
  expect((await answer(false)).body).toEqual({ team_policy_id: null })
  expect(await teamPolicies()).toEqual([null, null, null])
  expect(await isAsked()).toBe(false)
})

test('yes needs somebody to alert, takes a policy that the team has, and replaces none', async () => {
  const { api, get, isAsked, answer, teamPolicies } = await begin()
  await api.customer('Acme')
  expect(await answer(true)).toMatchObject({
    status: 409,
    body: { detail: expect.stringContaining('Alerts about Mailscout') },
  })
  expect(await isAsked()).toBe(true)

  const create = async (path: string, body: object) =>
    (await api.operator('POST', `/v1/${path}`, { customer_id: 'team', ...body })).body.id
  const steps = [{ after_s: 0, contact_ids: [await create('contacts', { name: 'Ann', methods: [phone] })] }]
  const usual = await create('escalation-policies', { name: 'Usual', steps })
  const urgent = await create('escalation-policies', { name: 'Urgent', steps })
  const [level] = (await get('service-levels')).data
  await api.operator('PATCH', `/v1/service-levels/${level.id}`, { team_policy_id: urgent })
  expect(await isAsked()).toBe(false)
  await answer(true)
  expect(await teamPolicies()).toEqual([urgent, usual, usual])
})
