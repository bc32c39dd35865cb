/** Saving a contact or a heartbeat URL that leads to a private address. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { directNetwork } from '../../../coordinator/channels/http/network.ts'
import { type Answer, type Ask, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { everyRow } from '../../support/database/database.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'

const dns = await dnsServer({ 'home.example': { A: ['127.0.0.5'] } })
const settings = testSettings({ network: { ...directNetwork, nameServers: [dns.address] } })
let api: TestApi
let browser: Ask
let customer_id: string
beforeAll(async () => {
  api = await startTestApi({ settings })
  customer_id = (await api.customer('Acme')).id
  const origin = 'https://mailscout.example'
  const { headers } = await api.operator('POST', '/session', {}, { origin })
  const [cookie = ''] = String(headers['set-cookie']).split(';')
  browser = (method, url, body) => api.as('')(method, url, body, { cookie, origin })
})
beforeEach(async () => void (await change({ destination_networks: [] })))
afterAll(() => Promise.all([api.stop(), dns.close()]))

const change = (body: object) => api.operator('PATCH', '/v1/settings', body)
const methodsAt = (host: string) => [{ kind: 'ntfy', address: `http://${host}/alerts` }]
const create = (ask: Ask, host: string) =>
  ask('POST', '/v1/contacts', { customer_id, name: 'Ann', methods: methodsAt(host) })
const offered = ({ body }: Answer) => body.errors?.[0].allowable_addresses

test.each(['127.0.0.5', 'home.example'])('the error for %s names the address to allow', async (host) => {
  const destination_networks = offered(await create(browser, host))
  expect(destination_networks).toEqual(['127.0.0.5'])
  expect(offered(await change({ heartbeat_url: `http://${host}/ping` }))).toEqual(['127.0.0.5'])
  await change({ destination_networks })
  expect((await create(browser, host)).status).toBe(201)
  expect(offered(await create(api.operator, '127.0.0.6'))).toEqual(['127.0.0.6'])
})

test('a program can still save such a name, and anybody a name that does not resolve', async () => {
  expect((await create(api.operator, 'home.example')).status).toBe(201)
  const { id } = (await create(browser, 'later.example')).body
  const changed = await browser('PATCH', `/v1/contacts/${id}`, { methods: methodsAt('home.example') })
  expect(offered(changed)).toEqual(['127.0.0.5'])
})

test('the heartbeat URL is a secret, which its mask keeps', async () => {
  const url = 'http://127.0.0.5/ping/s3cret'
  const { heartbeat_url } = (await change({ heartbeat_url: url, destination_networks: ['127.0.0.5'] })).body
  expect(heartbeat_url).toBe('http://127.0.0.5/********')
  expect((await change({ heartbeat_url })).status).toBe(200)
  for (const wrong of ['http://later.example/********', 'ftp://home.example', 'ping'])
    expect((await change({ heartbeat_url: wrong })).status).toBe(400)
  expect(settings.heartbeat).toEqual({ url, isGuarded: true })
  expect(await everyRow(api.admin)).not.toContain('s3cret')
  await change({ heartbeat_url: null })
  expect(settings.heartbeat).toBeNull()
})
