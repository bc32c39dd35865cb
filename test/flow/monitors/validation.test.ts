import { afterAll, beforeAll, expect, test } from 'vitest'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

test('a validation has the errors that creating the monitor would have, and saves nothing', async () => {
  const { ask } = await api.customer('Acme')
  const monitor = (address: string) => ({ name: 'Mail', kind: 'roundtrip', target: { address } })
  for (const address of ['scout @acme.example', 'scout..mail@acme.example']) {
    const { errors } = (await ask('POST', '/v1/monitors/validation', monitor(address))).body
    expect(errors).toMatchObject([{ field: 'target.address' }])
    expect(errors).toEqual((await ask('POST', '/v1/monitors', monitor(address))).body.errors)
  }
  expect((await ask('POST', '/v1/monitors/validation', monitor('scout@acme.example'))).status).toBe(204)
  expect((await ask('GET', '/v1/monitors')).body.data).toEqual([])
})
