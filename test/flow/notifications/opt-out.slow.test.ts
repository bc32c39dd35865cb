/** A person who has opted out of SMS is warned of, gets none through any gateway, and can come back. */
import { afterAll, beforeEach, expect, test } from 'vitest'
import { newPhone, startAccounts } from '../../support/notifications/operator-accounts.ts'

const accounts = await startAccounts()
const { api, chats, sent, spare, outage, contact, reply, retry, report, sendAll, twilioRejects } = accounts
beforeEach(async () => {
  await accounts.reset()
  await accounts.configure({ sms_gateways: accounts.gateways })
})
afterAll(accounts.stop)

const sms = () => ({ kind: 'sms', address: newPhone() })
const { teams } = chats.methods
const warnings = (kind = 'teams') => chats.of(kind).filter(({ raw }) => raw.includes('opted out'))

test.each(['STOP', 'Cancel', 'end.'])('%s is warned of at once, and START ends the warning', async (word) => {
  const phone = sms()
  const { method } = await outage(phone, teams)
  await reply(phone.address, word)
  expect(warnings().map(({ raw }) => raw)).toEqual([expect.stringContaining('START')])
  expect((await method()).notice).toMatch(/opted out.*START/)
  expect(await accounts.readiness()).toContain('SMS of Alice (opted out')

  await reply(phone.address, 'Start')
  expect([(await method()).notice, warnings().length]).toEqual([null, 2])
  expect([sent.length, spare.rings]).toEqual([1, []])
})

test('STOP holds for every customer with that number, and an open alert follows UNSTOP', async () => {
  const phone = sms()
  const [first, second] = [await contact(phone), await contact(phone)]
  await reply(phone.address, 'STOP')
  for (const { monitor } of [first, second]) await monitor.goDown()
  await retry(1)
  expect([sent, spare.rings]).toEqual([[], []])
  await reply(phone.address, 'UNSTOP')
  expect(sent.filter(({ Body }) => Body?.startsWith('DOWN'))).toHaveLength(2)
})

test("the operator's phone can opt out, also by a keyword that only Twilio knows", async () => {
  const phone = sms()
  await accounts.configure({ operator_destinations: [phone, chats.methods.discord] })
  await reply(phone.address, 'Arrêt', { OptOutType: 'STOP' })
  expect(warnings('discord')).toHaveLength(1)
})

test('error 21610 stops the failover, and only a test through that gateway ends it', async () => {
  twilioRejects(21610)
  const { method, sendTest, monitor } = await outage(sms(), teams)
  await retry(2)
  await sendTest()
  await api.operator('POST', '/v1/sms-tests', { contact_id: monitor.contactId, gateway: 'spare' })
  expect([spare.rings, warnings().length, await accounts.faults()]).toEqual([[], 1, []])
  twilioRejects()
  await sendTest()
  await sendAll()
  expect([(await method()).notice, warnings().length]).toEqual([null, 2])
})

test('a receipt with error 21610 does not fail over', async () => {
  const phone = sms()
  await outage(phone, teams)
  await report(phone.address, { MessageStatus: 'failed', ErrorCode: '21610' })
  await retry(2)
  expect([spare.rings, warnings().length]).toEqual([[], 1])
})

test("such a receipt for the operator's test counts against the number, and not the gateway", async () => {
  const phone = sms()
  const { method } = await contact(phone)
  await api.operator('POST', '/v1/sms-tests', { gateway: 'twilio', address: phone.address })
  await report(phone.address, { MessageStatus: 'failed', ErrorCode: '21610' })
  expect((await method()).notice).toContain('opted out')
  expect((await api.operator('GET', '/v1/sms-gateways')).body.data[0].status).toBe('accepting')
})

test('"yes" from a number that has not opted out is answered like any other word', async () => {
  const phone = sms()
  await outage(phone)
  await reply(phone.address, 'Yes')
  expect(sent.at(-1)?.Body).toContain('not understood')
})

test('a number that is removed and entered again stays opted out, and is warned of again', async () => {
  const phone = sms()
  const { monitor } = await contact(phone, teams)
  await reply(phone.address, 'STOP')
  for (const methods of [[teams], [phone, teams]]) {
    await api.operator('PATCH', `/v1/contacts/${monitor.contactId}`, { methods })
    await retry(1)
  }
  const { methods } = (await api.operator('GET', `/v1/contacts/${monitor.contactId}`)).body
  expect(JSON.stringify(methods)).toContain('opted out')
  expect(
    await api.admin`select from findings where closed_at is null and opened_at is not null`,
  ).toHaveLength(1)
  await monitor.goDown()
  await sendAll()
  expect([sent, spare.rings]).toEqual([[], []])
})

test('STOP holds for a customer that gets the number later, until a test of either is accepted', async () => {
  const phone = sms()
  const first = await contact(phone)
  await reply(phone.address, 'STOP')
  const second = await outage(phone, teams)
  expect([sent, spare.rings, warnings().length]).toEqual([[], [], 1])
  await second.sendTest()
  await retry(1)
  expect([(await first.method()).notice, (await second.method()).notice]).toEqual([null, null])
  expect(sent.at(-1)?.Body).toMatch(/^DOWN/)
})
