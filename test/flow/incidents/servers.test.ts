/** The server that an incident is grouped by. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { checkedDomain, mx, result } from '../../support/samples/checked-domain.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())

const contacted = { mx: 'smtp.relay.example', address: '192.0.2.1' }

test.each([
  ['is the one that the tests contacted', contacted, '192.0.2.1', 'smtp.relay.example'],
  [
    "is the domain's preferred MX if they went through a relay",
    { ...contacted, relay: 'smtp.relay.example' },
    'mx.host.example',
    'mx.host.example',
  ],
])('%s', async (_, detail, server, server_name) => {
  const { monitor, report } = await checkedDomain(api)
  await report(['eu', 'us'], [result('mx', 'good')], [mx('20 backup.host.example', '10 mx.host.example')])
  const id = await monitor.goDown(undefined, detail)
  expect((await api.operator('GET', `/v1/incidents/${id}`)).body).toMatchObject({ server, server_name })
})
