/** The search finds probes, and every host that a monitor connects to. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addProbe } from '../../support/samples/records.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
  await addProbe(api.admin, 'eu-central', 'Frankfurt')
  await api.admin`update probes set provider = 'Nimbus', link_address = '192.0.2.21'`
  const { ask } = await api.customer('Acme')
  const auth = { user: 'scout', password: 'secret' }
  const address = 'scout@acme.example'
  const targets = {
    mailbox: {
      address,
      host: 'gate.hoster.example',
      mailbox: { protocol: 'imap', host: 'store.bücher.example', auth },
      submission: { host: 'submit.hoster.example' },
    },
    roundtrip: { address, host: 'mx.hoster.example' },
    outgoing: { address, host: 'out.hoster.example', auth },
    pop3: { host: 'pop.hoster.example' },
  }
  for (const [kind, target] of Object.entries(targets))
    expect((await ask('POST', '/v1/monitors', { name: kind, kind, target })).body).toMatchObject({ kind })
})
afterAll(() => api.stop())

const get = async (path: string) => (await api.operator('GET', encodeURI(`/v1/${path}`))).body.data
const find = async (q: string, wanted: string) =>
  (await get(`search?q=${q}`)).filter(({ type }: Json) => type === wanted)

test.each(['frankf', 'EU-central', 'nimbus frankfurt', '192.0.2.21', 'rt@eu-central.probe.example'])(
  '"%s" finds the probe',
  async (q) => expect(await find(q, 'probe')).toMatchObject([{ name: 'Frankfurt', detail: 'eu-central' }]),
)

test.each([
  ['store.bücher.example', 'mailbox', 'store.xn--bcher-kva.example'],
  ['submit.hoster', 'mailbox', 'submit.hoster.example'],
  ['gate.hoster', 'mailbox', 'gate.hoster.example'],
  ['mx.hoster', 'roundtrip', 'mx.hoster.example'],
  ['out.hoster', 'outgoing', 'out.hoster.example'],
  ['pop.hoster', 'pop3', 'pop.hoster.example'],
])('"%s" finds the %s monitor, and names the host', async (q, name, detail) => {
  expect(await find(q, 'monitor')).toMatchObject([{ name, detail }])
  expect(await get(`monitors?search=${q}`)).toMatchObject([{ name }])
})
