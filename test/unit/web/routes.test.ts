import { expect, expectTypeOf, test } from 'vitest'
import { type Api, createApi } from '../../../coordinator/web/api/client.ts'
import type { Monitor } from '../../../coordinator/web/api/resources.ts'
import { apiUrl } from '../../../coordinator/web/api/routes.ts'

test('parameters stay text, in the path and in the query', () => {
  expect(apiUrl('/monitors/:id/results', { id: '../a b', since: '12:00+01', limit: 0 })).toBe(
    '/monitors/..%2Fa%20b/results?since=12%3A00%2B01&limit=0',
  )
  expect(apiUrl('/incidents', { open: false, customer_id: undefined, domain: '' })).toBe(
    '/incidents?open=false',
  )
})

test('only the routes of a browser session are outside /v1', async () => {
  const asked: string[] = []
  const api = createApi({
    base: '/prefix',
    async fetch(url) {
      asked.push(String(url))
      return Response.json({})
    },
    clock: { wallMs: () => 0 },
    randomId: () => 'id',
    onServerClock() {},
  })
  await api.get('/settings')
  await api.post('/account/second-factor', { password: 'secret' })
  await api.entrance()
  await api.forms()
  expect(asked).toEqual([
    '/prefix/v1/settings',
    '/prefix/account/second-factor',
    '/prefix/session',
    '/prefix/forms.json',
  ])
})

// The type check fails if one of these lines compiles.
test('a wrong request fails the type check', () => {
  const monitor = apiUrl('/monitors/:id', { id: 'a' })
  const requests = (api: Api) => {
    // @ts-expect-error: no such path
    void api.get('/monitor')
    // @ts-expect-error: the id is not filled in
    void api.get('/monitors/:id')
    // @ts-expect-error: the id is missing
    apiUrl('/monitors/:id', {})
    // @ts-expect-error: no such parameter
    apiUrl('/monitors', { customer: 'a' })
    // @ts-expect-error: no such method
    void api.send('PUT', monitor, {})
    // @ts-expect-error: no such field
    void api.send('PATCH', monitor, { title: 'a' })
    // @ts-expect-error: no such value
    void api.patch(monitor, { preset: 'fast' }, '*')
    // @ts-expect-error: the body is required
    void api.post('/monitors')
    // @ts-expect-error: not a list
    void api.list('/settings', 1)
    return api.get(monitor)
  }
  expectTypeOf(requests).returns.resolves.toEqualTypeOf<Monitor>()
})
