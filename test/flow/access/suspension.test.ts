import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { saveCustomerAction } from '../../../coordinator/store/access/customer-actions.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { assignNext, continueCustomerAction, resumeNext } from '../../support/coordinator/queues.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
let acme: Awaited<ReturnType<TestApi['customer']>>
beforeAll(async () => {
  api = await startTestApi()
})
beforeEach(async () => {
  acme = await api.customer('Acme')
})
afterAll(() => api.stop())

const smtp = (name: string) => ({ name, kind: 'smtp', target: { host: 'mx.acme.example' } })
const add = async (name: string) =>
  (await api.operator('POST', '/v1/monitors', { ...smtp(name), customer_id: acme.id })).body.id
const act = (verb: string, body = {}, what = `customers/${acme.id}`) =>
  api.operator('POST', `/v1/${what}/${verb}`, body)
const running = async () =>
  (await acme.ask('GET', '/v1/monitors')).body.data
    .flatMap(({ name, pause }: Json) => (pause === null ? [name] : []))
    .toSorted()

test('tests and alerts stop, and an outage is alerted again after the suspension is lifted', async () => {
  const monitor = await WatchedMonitor.create(api)
  const { customer_id } = (await api.operator('GET', `/v1/monitors/${monitor.id}`)).body
  const step = async (verb: string) => {
    await act(verb, {}, `customers/${customer_id}`)
    while (await assignNext(monitor.context));
    await monitor.evaluate()
    return (await api.operator('GET', `/v1/monitors/${monitor.id}`)).body
  }
  await monitor.goDown()
  expect(await step('suspend')).toMatchObject({ incident_id: null, verdicts: [], pause: { suspended: true } })
  expect((await step('unsuspend')).verdicts).toHaveLength(3)
  await monitor.goDownAgain()
  expect((await monitor.pages()).at(-1)).toMatchObject({ kind: 'down' })
})

test('the customer can read and sees the notice, but no route lets it change anything', async () => {
  const id = await add('mail')
  const notice = 'Invoice 114 is overdue.'
  const { suspension } = (await act('suspend', { notice })).body
  expect((await act('suspend')).body.suspension).toEqual(suspension)
  expect((await acme.ask('GET', '/v1/me')).body.suspension).toEqual({ since: expect.any(String), notice })
  expect((await acme.ask('GET', '/v1/api-keys')).status).toBe(200)
  expect((await acme.ask('POST', `/v1/monitors/${id}/resume`)).body).toMatchObject({
    code: 'CUSTOMER_SUSPENDED',
    detail: expect.stringContaining(notice),
  })
  const { paths } = (await acme.ask('GET', '/openapi.json')).body
  const allowed: string[] = []
  for (const [path, methods] of Object.entries<object>(paths).filter(([one]) => one.startsWith('/v1')))
    for (const method of Object.keys(methods).filter((one) => one !== 'get')) {
      const { status } = await acme.ask(method.toUpperCase(), path.replace('{id}', acme.id))
      if (![401, 403].includes(status)) allowed.push(`${method} ${path}`)
    }
  expect(allowed).toEqual([])
  await act('unsuspend')
  expect((await acme.ask('PATCH', `/v1/monitors/${id}`, { name: 'x' })).status).toBe(200)
})

test('lifting restores what was running before, and leaves pauses as they are', async () => {
  await add('running')
  await act('pause', {}, `monitors/${await add('paused')}`)
  await act('suspend')
  expect(await running()).toEqual([])
  await act('unsuspend')
  expect(await running()).toEqual(['running'])

  for (const verb of ['pause', 'suspend', 'unsuspend']) await act(verb)
  expect(await running()).toEqual([])
  for (const verb of ['resume', 'suspend', 'pause', 'unsuspend']) await act(verb)
  expect(await running()).toEqual([])
  for (const verb of ['suspend', 'resume']) await act(verb)
  expect(await running()).toEqual([])
  await act('unsuspend')
  expect(await running()).toEqual(['running'])
})

test('nothing starts during a suspension: no new monitor, no resumed one, and no pause that ends', async () => {
  const resumed = await add('resumed')
  const timed = await add('timed')
  for (const id of [resumed, timed]) await act('pause', {}, `monitors/${id}`)
  await api.operator('PATCH', `/v1/customers/${acme.id}`, { external_id: 'late' })
  await act('suspend')
  await add('created')
  await act('resume', {}, `monitors/${resumed}`)
  await api.admin`update monitors set resume_at = now() where id = ${timed}`
  while (await resumeNext(api.context));
  const monitors = [{ ...smtp('onboarded'), external_id: 'm' }]
  const { body } = await api.operator('POST', '/v1/customers/onboard', { external_id: 'late', monitors })
  expect(body.notes).toContainEqual(expect.stringContaining('suspended'))
  expect(await running()).toEqual([])
  await act('unsuspend')
  expect(await running()).toEqual(['created', 'onboarded', 'resumed', 'timed'])
})

test('a suspension does not cancel a pause that is still being carried out', async () => {
  await add('mail')
  await saveCustomerAction(api.admin, { customer_id: acme.id, action: 'pause', actor: 'Ann', until_at: null })
  expect((await act('suspend')).status).toBe(409)
  while (await continueCustomerAction(api.context));
  expect((await act('suspend')).body).toMatchObject({ monitors_paused: 1, suspension: { notice: null } })
})
