/** Who is notified of a warning, and how often. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { server, watchService, withCertificate, withQuota } from '../../support/samples/warnings.ts'
import type { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())

async function change(method: string, path: string, body: object = {}) {
  const answer = await api.operator(method, `/v1/${path}`, body)
  expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300)
  return answer.body
}

async function addContact({ customerId }: WatchedMonitor, kind: 'ntfy' | 'webhook'): Promise<string> {
  const methods = [{ kind, address: `https://hooks.example.com/${kind}` }]
  return (await change('POST', 'contacts', { customer_id: customerId, name: kind, methods })).id
}

const setPolicy = ({ policyId }: WatchedMonitor, settings: object) =>
  change('PATCH', `escalation-policies/${policyId}`, settings)

/** The first step has a phone and ntfy, the second a webhook. */
async function watch() {
  const service = await watchService(api)
  const { monitor } = service
  const steps = [
    { after_s: 300, contact_ids: [monitor.contactId, await addContact(monitor, 'ntfy')] },
    { after_s: 0, contact_ids: [await addContact(monitor, 'webhook')] },
  ]
  await setPolicy(monitor, { steps })
  const pages = () => api.admin`
    select kind, channel, state, facts from pages where customer_id = ${monitor.customerId}
    order by created_at, channel`
  const sent = async () =>
    (await pages())
      .filter(({ state }) => state !== 'cancelled')
      .map((notification) => `${notification.kind} ${notification.channel}`)
  return { ...service, pages, sent }
}
const both = ['warning ntfy', 'warning_cleared ntfy']

test('a warning is sent once when it opens and once when it clears, by the free channels of step one', async () => {
  const { monitor, see, pages, sent, findings } = await watch()
  for (const region of ['eu', 'us', 'ap']) await see(withCertificate(2.5), [region])
  const [{ id, text }] = await findings()
  expect([...(await pages())]).toMatchObject([
    { facts: { type: 'warning', finding_id: id, monitor_id: monitor.id, urgency: 'high', text } },
  ])
  await setPolicy(monitor, { warnings: 'all_channels' })
  for (const region of ['eu', 'us', 'ap']) await see(withCertificate(89), [region])
  await monitor.reviewWarnings('forced')
  expect(await sent()).toEqual(both)
})

test('the policy chooses the channels, even for a warning that is already open', async () => {
  const { monitor, see, sent } = await watch()
  expect(await setPolicy(monitor, { warnings: 'none' })).toMatchObject({ warnings: 'none' })
  await see(withQuota(81))
  expect(await sent()).toEqual([])
  await setPolicy(monitor, { warnings: 'all_channels' })
  await monitor.reviewWarnings()
  expect(await sent()).toEqual(['warning ntfy', 'warning sms'])
  await api.admin`update pages set state = 'failed' where channel = 'sms'`
  await see(server)
  expect((await sent()).slice(2)).toEqual(['warning_cleared ntfy'])
})

test('a condition that flaps with every test is reported as cleared again only once it stays clear', async () => {
  const { monitor, see, sent } = await watch()
  for (let turn = 0; turn < 8; turn++) await see(turn % 2 === 0 ? withQuota(81) : server)
  expect(await sent()).toEqual([...both, 'warning ntfy'])
  await api.admin`update findings set closed_at = closed_at - interval '6 hours'
    where monitor_id = ${monitor.id}`
  await api.admin`update finding_reviews set due_at = due_at - interval '6 hours 1 ms'
    where monitor_id = ${monitor.id}`
  await monitor.reviewWarnings()
  expect(await sent()).toEqual([...both, ...both])
})

test('muting cancels queued notifications and the one for clearing, and unmuting sends what was never sent', async () => {
  const { monitor, see, sent, findings } = await watch()
  await see(withQuota(81))
  const [{ id }] = await findings()
  await change('POST', `findings/${id}/mute`)
  await see(withQuota(82))
  expect(await sent()).toEqual([])
  await change('POST', `findings/${id}/unmute`)
  await monitor.reviewWarnings()
  await api.admin`update pages set state = 'accepted' where finding_id = ${id} and state = 'pending'`
  for (const verb of ['mute', 'unmute', 'mute']) {
    await change('POST', `findings/${id}/${verb}`)
    await monitor.reviewWarnings()
  }
  await see(server)
  expect(await sent()).toEqual(['warning ntfy'])
})

test('maintenance delays a warning, and drops one that clears meanwhile', async () => {
  const { monitor, see, pages } = await watch()
  const window = await change('POST', 'maintenance-windows', {
    customer_id: monitor.customerId,
    name: 'Upgrade',
    starts_at: new Date().toISOString(),
    ends_at: new Date(Date.now() + 3_600_000).toISOString(),
  })
  await see(withQuota(81))
  await see(withCertificate(10))
  expect(await pages()).toHaveLength(0)
  await api.operator('DELETE', `/v1/maintenance-windows/${window.id}`)
  await api.admin`update finding_reviews set due_at = due_at - interval '5 minutes 1 ms'
    where monitor_id = ${monitor.id}`
  await monitor.reviewWarnings()
  expect([...(await pages())]).toMatchObject([{ facts: { finding_kind: 'certificate_expires' } }])
})

test('a certificate shared by two monitors is reported for one, and for the other if only that one keeps it', async () => {
  const first = await watch()
  const second = await watchService(api, first.monitor)
  for (const { report } of [first, second]) await report(withCertificate(10))
  await first.monitor.reviewWarnings()
  expect(await first.sent()).toEqual(['warning ntfy'])
  await first.see(withCertificate(89))
  await second.see(withCertificate(10))
  expect(await first.sent()).toEqual([...both, 'warning ntfy'])
})

test('the cleared notification says so if the monitor was only deleted', async () => {
  const { monitor, see, pages } = await watch()
  await see(withQuota(81))
  await api.operator('DELETE', `/v1/monitors/${monitor.id}`)
  await monitor.reviewWarnings()
  expect((await pages())[1]?.facts).toMatchObject({
    type: 'warning_cleared',
    text: '(the monitor was deleted) the mailbox is 81 % full (warning threshold: 80 %)',
  })
})
