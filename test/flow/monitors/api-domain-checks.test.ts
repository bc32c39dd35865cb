import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'

let api: TestApi
let acme: Awaited<ReturnType<TestApi['customer']>>

beforeAll(async () => {
  api = await startTestApi()
  acme = await api.customer('Acme')
})
afterAll(() => api.stop())

const create = (target: object) => acme.ask('POST', '/v1/monitors', { name: 'Check', kind: 'smtp', target })
const listed = async (path: string) => (await acme.ask('GET', path)).body.data.map(({ name }: Json) => name)

test('the check of a domain is listed, grouped and found under that domain', async () => {
  const { body } = await create({ domain: ' @Bücher.Example. ', dns_only: false })
  expect(body).toMatchObject({ group: 'xn--bcher-kva.example' })
  expect(body.target).toEqual({ domain: 'xn--bcher-kva.example', port: 25, tls: 'opportunistic' })
  expect(await listed('/v1/domains')).toEqual(['xn--bcher-kva.example'])
  expect(await listed('/v1/monitors?search=xn--bcher')).toEqual(['Check'])

  await acme.ask('PATCH', `/v1/monitors/${body.id}`, { target: { domain: 'acme.example' } })
  expect(await listed('/v1/domains')).toContain('acme.example')
})

test.each([
  [{ domain: 'acme.example', host: 'mx.acme.example' }, 'target.host'],
  [{ domain: 'acme.example', address: 'ann@acme.example' }, 'target.address'],
  [{ domain: 'acme.example', tls: 'starttls', auth: { user: 'ann', password: 'secret' } }, 'target.auth'],
  [{ domain: '192.0.2.1' }, 'target.domain'],
  [{ host: 'mx.acme.example', dns_only: true }, 'target.dns_only'],
])('%j is refused', async (target, field) =>
  expect((await create(target)).body.errors).toMatchObject([{ field }]),
)
