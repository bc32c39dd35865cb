/** An incident's account in the API, behind an alert's link and in the recovery e-mail. */
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { text as readText } from 'node:stream/consumers'
import { SMTPServer } from 'smtp-server'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { alicesPhone, linkIn, publicUrl } from '../../support/alerting/phone-links.ts'
import { sharedServer, startTeam } from '../../support/alerting/team.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { type Ask, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { sendingThrough, testSettings } from '../../support/coordinator/settings.ts'
import { sendNextNotification } from '../../support/notifications/sending.ts'
import type { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
let team: Awaited<ReturnType<typeof startTeam>>
beforeAll(async () => {
  api = await startTestApi({ publicUrl })
  team = await startTeam(api)
})
afterAll(() => api?.stop())
beforeEach(() => dropEarlierAlerts(api.admin))

const accountOf = async (id: string, query = '', ask: Ask = api.operator) =>
  (await ask('GET', `/v1/incidents/${id}/account${query}`)).body
const keyOf = async ({ customerId }: WatchedMonitor) =>
  api.as((await team.must('POST', 'api-keys', { scope: 'read', customer_id: customerId })).key)

test("a customer's version has neither the team's names nor other customers, whoever asks for it", async () => {
  const acme = await team.watch('acme', { isOwn: true })
  const shop = await team.watch('shop', { beside: acme })
  const globex = await team.watch('globex')
  const id = await acme.goDown(undefined, sharedServer)
  for (const other of [shop, globex]) await other.goDown(undefined, sharedServer)
  await team.sentAfter(60)
  await api.admin`update escalations set acknowledged_at = now(), acknowledged_by = 'Ann'
    where subject_id = ${id} and owner_id <> customer_id`

  const { text } = await accountOf(id)
  expect(text).toContain('2 other monitors at mx.host.example failed too: shop and globex')
  expect(text).toMatch(/sent to Ann of the operator’s team by SMS.* Ann of the operator’s team acknowledged/)

  const forwarded = await accountOf(id, '?for=customer')
  expect(forwarded.text).toContain('1 other monitor at mx.host.example failed too: shop.')
  expect(forwarded.text).toMatch(/team was alerted at .* sent to Alice by SMS.* team acknowledged/)
  expect(forwarded.text).not.toMatch(/Ann|globex/i)
  expect(await accountOf(id, '?for=operator', await keyOf(acme))).toEqual(forwarded)
  expect((await (await keyOf(globex))('GET', `/v1/incidents/${id}/account`)).status).toBe(404)
})

test('the link shows the same account after the recovery, with the domain that was tested then', async () => {
  const monitor = await team.watch('hotel', { isOwn: true })
  const id = await monitor.goDown()
  const link = linkIn((await team.sentAfter(0)).find(({ to }) => to === alicesPhone))
  await monitor.recover()
  await api.admin`update monitors set target = '{"address": "scout@new.example"}' where id = ${monitor.id}`
  const { paragraphs } = await accountOf(id, '?for=customer')
  expect(paragraphs[0]).toContain('E-mail for hotel.example was down')
  const { body } = await api.app.inject(link)
  for (const paragraph of paragraphs) expect(body).toContain(paragraph)
})

test("its times are in the customer's zone, or in the one that is asked for", async () => {
  const monitor = await team.watch('tokyo')
  const id = await monitor.goDown()
  await api.admin`update customers set time_zone = 'Asia/Kathmandu' where id = ${monitor.customerId}`
  expect((await accountOf(id)).text).toContain('UTC+5:45')
  expect((await accountOf(id, '?time_zone=UTC')).text).not.toContain('UTC+')
  expect((await api.operator('GET', `/v1/incidents/${id}/account?time_zone=Mars`)).status).toBe(400)
})

test('a contact keeps its name after its number is changed, and a later receipt counts', async () => {
  const monitor = await team.watch('lodge', { isOwn: true })
  await api.admin`update escalation_policies set repeat = 1 where id = ${monitor.policyId}`
  const id = await monitor.goDown()
  for (const seconds of [0, 3600]) await team.sentAfter(seconds)
  await api.admin`
    update pages set delivery = case round when 0 then 'missing' else 'delivered' end,
      delivered_at = case round when 1 then accepted_at end
    where incident_id = ${id} and customer_id = ${monitor.customerId}`
  const methods = [{ kind: 'sms', address: '+61491570159' }]
  await team.must('PATCH', `contacts/${monitor.contactId}`, { methods })
  expect((await accountOf(id)).text).toMatch(
    /sent to Alice by SMS .* no receipt came\. A later alert reached Alice/,
  )
})

test('the link says SLOW, like the SMS, while mail is still delayed', async () => {
  const monitor = await team.watch('camp', { isOwn: true })
  const id = await monitor.goDown()
  const link = linkIn((await team.sentAfter(0)).find(({ to }) => to === alicesPhone))
  await monitor.recover()
  await api.admin`
    update incident_events set detail = detail || '{"delay": {"state": "ongoing", "took_ms": 390000}}'
    where incident_id = ${id} and type = 'resolved'`
  expect((await api.app.inject(link)).body).toContain('<title>SLOW camp')
})

test("the incident's log does not give away the operator's number", async () => {
  const monitor = await team.watch('motel', { isOwn: true })
  await monitor.becomeUnconfirmed()
  const [sms] = await team.sentAfter(0)
  const [{ id } = {}] = await monitor.incidents()
  const { data } = (await (await keyOf(monitor))('GET', `/v1/incidents/${id}/events`)).body
  expect(data).toContainEqual(expect.objectContaining({ type: 'page_accepted' }))
  expect(JSON.stringify(data)).not.toContain(sms?.to)
})

async function startMailServer() {
  const messages: string[] = []
  const server = new SMTPServer({
    disabledCommands: ['AUTH', 'STARTTLS'],
    disableReverseLookup: true,
    onData: (stream, _, done) => void readText(stream).then((text) => messages.push(text) && done()),
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close())
  const { port } = server.server.address() as AddressInfo
  return { messages, smtp: { host: '127.0.0.1', port, tls: 'none', from: 'alerts@scout.example' } as const }
}

const unquoted = (message = ''): string =>
  decodeURIComponent(
    message
      .replaceAll('=\r\n', '')
      .replaceAll('%', '%25')
      .replaceAll(/=([0-9A-F]{2})/g, '%$1'),
  )

test('the recovery e-mail opens with it, and the log has what was sent', async () => {
  const { messages, smtp } = await startMailServer()
  const monitor = await team.watch('inn', { isOwn: true })
  await api.admin`update contact_methods set kind = 'email', address = 'alice@example.org'
    where id = ${monitor.methodId}`
  const context = { ...sendingThrough(monitor.context, []), settings: testSettings({ smtp }) }
  const id = await monitor.goDown()
  while (await sendNextNotification(context, ['email']));
  await monitor.recover()
  while (await sendNextNotification(context, ['email']));
  const { paragraphs } = await accountOf(id, '?for=customer')
  expect(paragraphs[2]).toContain('The alert was sent to Alice by e-mail')
  expect(unquoted(messages[0])).not.toContain('The outage began')
  expect(unquoted(messages[1])).toContain(`UP: inn\r\n\r\n${paragraphs.join('\r\n\r\n')}\r\n\r\n`)
  const logged = (await monitor.pages()).find(
    ({ kind, channel }) => kind === 'resolved' && channel === 'email',
  )
  expect(logged?.text).toContain(paragraphs[0])
})

test("a group's recovery e-mail first lists the monitors, and names the incident of its account", async () => {
  const { messages, smtp } = await startMailServer()
  const first = await team.watch('one', { isOwn: true })
  const second = await team.watch('two', { isOwn: true, beside: first })
  await api.admin`update contact_methods set kind = 'email', address = 'alice@example.org'
    where id = ${first.methodId}`
  const context = { ...sendingThrough(first.context, []), settings: testSettings({ smtp }) }
  for (const monitor of [first, second]) await monitor.goDown(undefined, sharedServer)
  await first.passTime(120)
  while (await sendNextNotification(context, ['email']));
  for (const monitor of [first, second]) await monitor.recover()
  await first.passTime(600)
  while (await sendNextNotification(context, ['email']));
  expect(unquoted(messages.at(-1))).toMatch(/UP: 2 monitors.*Recovered: .*Incident \w{4}: \w+\s+E-mail for/s)
})
