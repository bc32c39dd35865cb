/** Messages per day, and the warnings about provider limits and legacy TLS, through the API. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Json, startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { addAssignment, addProbe } from '../../support/samples/records.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'

let api: TestApi
let dns: Awaited<ReturnType<typeof dnsServer>>
let acme: Awaited<ReturnType<TestApi['customer']>>
beforeAll(async () => {
  dns = await dnsServer({
    'workspace.example': { MX: ['aspmx.l.google.com', 'alt1.aspmx.l.google.com'] },
    'aspmx.l.google.com': { A: ['192.0.2.1'] },
    'alt1.aspmx.l.google.com': { A: ['192.0.2.2'] },
    'hosted.example': { MX: ['hosted-example.mail.protection.outlook.com'] },
    'hosted-example.mail.protection.outlook.com': { A: ['192.0.2.3'] },
  })
  api = await startTestApi({ setup: testSetup({ dnsServers: [dns.address] }) })
  acme = await api.customer('Acme')
  await api.admin`update service_levels set period_min_s = 1`
})
afterAll(async () => {
  dns?.close()
  await api?.stop()
})

const preview = async (query: string) =>
  (await api.operator('GET', `/v1/monitors/preview?customer_id=${acme.id}&vantages=3&${query}`)).body
const create = async (address: string, more = {}) =>
  (await acme.ask('POST', '/v1/monitors', { name: address, kind: 'roundtrip', target: { address }, ...more }))
    .body
const limits = async () =>
  (await api.operator('GET', '/v1/readiness')).body.items.find(({ id }: Json) => id === 'provider_limits')

const twoWay = 'kind=mailbox&mailbox_host=imap.gmail.com&submission_host=smtp.gmail.com'
test.each([
  ['address=a@own.example&period_s=60', 4320, 4320, []],
  ['address=a@&period_s=1200', 216, 216, []],
  ['address=A@Contoso.OnMicrosoft.com', 87, 87, [null]],
  ['address=a@contoso.onmicrosoft.com&period_s=1200', 216, 216, [2880]],
  ['address=a@contoso.onmicrosoft.com&period_s=2880', 90, 90, []],
  ['address=a@contoso.onmicrosoft.com&kind=mailbox', 216, 0, []],
  ['address=a@contoso.onmicrosoft.com&kind=smtp', 0, 0, []],
  ['address=a@notonmicrosoft.com', 216, 216, []],
  ['address=a@gmail.com&period_s=300', 864, 864, [600]],
  ['address=a@workspace.example&period_s=300', 912, 912, [660]],
  ['address=a@workspace.example&period_s=60', 4368, 4368, [180]],
  ['address=a@hosted.example&period_s=20', 12_960, 12_960, [29]],
  ['address=a@hosted.example&period_s=40', 6480, 6480, [58]],
  ['address=a@outlook.com&period_s=40', 6480, 6480, []],
  [`address=a@own.example&period_s=60&${twoWay}`, 4320, 4320, [180]],
  ['address=a@gmail.com&period_s=2&kind=mailbox', 129_600, 0, [4]],
])('%s: %i received, %i sent, fitting intervals %j', async (query, received, sent, fitting) => {
  const { messages_per_day, warnings } = await preview(query)
  expect(messages_per_day).toEqual({ received, sent })
  expect(warnings.map(({ period_s }: Json) => period_s)).toEqual(fitting)
})

test('the addresses of one onmicrosoft.com organization share its limit', async () => {
  const first = await create('a@fabrikam.onmicrosoft.com', { period_s: 1200 })
  expect(first.messages_per_day).toEqual({ received: 216, sent: 216 })
  expect(first.warnings).toEqual(
    (await preview(`address=${first.name}&monitor_id=${first.id}&period_s=1200`)).warnings,
  )
  expect(await limits()).toMatchObject({
    status: 'warning',
    steps: [{ text: expect.stringContaining('send 216 a day. An interval of 48 min or longer fits.') }],
  })
  expect((await acme.ask('PATCH', `/v1/monitors/${first.id}`, { period_s: 3600 })).body.warnings).toEqual([])
  expect(await limits()).toMatchObject({ status: 'ok', suggestion: false })
  expect((await preview('address=b@fabrikam.onmicrosoft.com&period_s=3600')).warnings).toMatchObject([
    { text: expect.stringContaining('144 messages a day, 72 of them for other monitors'), period_s: 14_400 },
  ])
  const second = await create('b@fabrikam.onmicrosoft.com', { period_s: 3600 })
  expect((await limits()).status).toBe('warning')
  await acme.ask('POST', `/v1/monitors/${second.id}/pause`, {})
  expect((await limits()).status).toBe('ok')
})

test('the mailboxes of a Microsoft 365 domain share the limit of their organization', async () => {
  const ids: string[] = []
  const add = async (address: string, host = 'hosted-example.mail.protection.outlook.com') => {
    const { id } = await create(address, { target: { address, host } })
    await api.admin`update monitors set period_s = 60 where id = ${id}`
    ids.push(id)
  }
  await add('a@hosted.example')
  await add('a@elsewhere.example')
  for (const name of ['a', 'b']) await add(`${name}@hotmail.example`, 'eur.olc.protection.outlook.com')
  expect(await limits()).toMatchObject({ status: 'ok', suggestion: false })
  await add('b@hosted.example')
  const suggests = (text: RegExp) => ({ suggestion: true, steps: [{ text: expect.stringMatching(text) }] })
  expect(await limits()).toMatchObject(
    suggests(/on trial .* 5,000 .* hosted.example has to send 8,640 a day/),
  )
  await add('c@hosted.example')
  expect(await limits()).toMatchObject(suggests(/one license .* 10,000 .* send 12,960 a day/))
  for (const id of ids) await acme.ask('DELETE', `/v1/monitors/${id}`)
})

test('per-MX checks count, and show where the mailbox is', async () => {
  const { id } = await create('scout@workspace.example', { period_s: 540 })
  for (const family of ['ipv4', 'ipv6'])
    await api.admin`
      insert into routes (customer_id, monitor_id, mx, family, tested_at)
      values (${acme.id}, ${id}, 'smtp.google.com', ${family}, now())`
  expect((await acme.ask('GET', `/v1/monitors/${id}`)).body).toMatchObject({
    messages_per_day: { received: 528, sent: 528 },
    warnings: [{ code: 'mailbox_quota', period_s: 660 }],
  })
  expect(await limits()).toMatchObject({ status: 'ok', suggestion: true })
  await acme.ask('DELETE', `/v1/monitors/${id}`)
})

test("a relay's load is shown, and the monitor that would exceed its limit gets a warning", async () => {
  const probe = await addProbe(api.admin, 'eu')
  const shown = async () => (await api.operator('GET', `/v1/probes/${probe.id}`)).body
  expect((await shown()).messages_per_day).toEqual({ relay: null, return_mailbox: null })
  const health = {
    version: '1',
    inbox_ok: true,
    inbox_detail: 'reading INBOX at imap.gmail.com',
    spool_depth: 0,
    tests_running: 0,
    clock_offset_ms: null,
    clock_error_ms: null,
    abilities: { return_mail: true, relay: 'smtp.gmail.com', relay_problem: null, port_25: 'blocked' },
  }
  await api.admin`
    update probes set health = ${api.admin.json(health)}, return_address = 'rt@gmail.com' where id = ${probe.id}`
  const monitor = await create('scout@own.example', { period_s: 240 })
  await addAssignment(api.admin, monitor, probe.id)
  const runEvery = (period_s: number) =>
    api.admin`update assignments set plan = plan || ${api.admin.json({ period_s })} where probe_id = ${probe.id}`
  await runEvery(240)
  await api.admin`update monitors set assign_at = null`
  expect(await shown()).toMatchObject({ messages_per_day: { relay: 360, return_mailbox: 360 }, warnings: [] })
  const query = 'address=new@own.example&period_s=300'
  expect((await preview(query)).warnings).toMatchObject([{ code: 'probe_quota', period_s: 960 }])
  expect((await preview(`${query}&monitor_id=${monitor.id}`)).warnings).toEqual([])
  expect((await preview(`${query}&host=mx.own.example`)).warnings).toEqual([])
  await runEvery(120)
  expect((await shown()).warnings).toMatchObject([{ code: 'probe_quota', period_s: 240 }])
  expect(await limits()).toMatchObject({ status: 'warning', concerns: { first: [{ id: probe.id }] } })

  const steps = async (system: string) =>
    (await acme.ask('GET', `/v1/monitors/${monitor.id}/responder?system=${system}`)).body.steps.join()
  expect(await steps('postfix')).toContain('--envelope-from ADDRESS')
  expect(await steps('imail')).toContain('"envelope_from": "ADDRESS"')
  expect(await steps('microsoft365')).not.toContain('envelope')

  // Version 0.4 names its mailbox in a sentence, as above. Later ones have a field, and any sentence will do.
  const mailboxOnly = {
    inbox_detail: 'Lorem ipsum',
    inbox_source: { kind: 'mailbox', host: 'imap.gmail.com' },
  }
  await api.admin`update probes set health = (health - 'abilities') || ${api.admin.json(mailboxOnly)}`
  expect((await shown()).messages_per_day).toEqual({ relay: null, return_mailbox: 720 })
})

test('legacy TLS causes a warning wherever the target allows it', async () => {
  expect((await preview('kind=imap&legacy_tls=true')).warnings).toMatchObject([{ code: 'legacy_tls' }])
  const { id } = await create('old@own.example')
  await api.admin`update monitors set target = target || '{"legacy_tls": true}' where id = ${id}`
  expect((await acme.ask('GET', `/v1/monitors/${id}`)).body.warnings).toMatchObject([{ code: 'legacy_tls' }])
})
