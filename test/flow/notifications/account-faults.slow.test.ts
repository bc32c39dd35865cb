/** A failure of the operator's account is retried, blames no recipient, and opens one fault. */
import { afterAll, beforeEach, describe, expect, test } from 'vitest'
import { newPhone, startAccounts } from '../../support/notifications/operator-accounts.ts'
import { firstInGate } from '../../support/thorough.ts'

const accounts = await startAccounts()
const { api, chats, mail, sent, outage, retry, report, faults, countedFailures, twilioRejects } = accounts
beforeEach(accounts.reset)
afterAll(accounts.stop)

const containing = (text: RegExp) => expect.stringMatching(text)
const undelivered = (code: number) => ({ MessageStatus: 'undelivered', ErrorCode: String(code) })
const sms = (address = newPhone()) => ({ kind: 'sms', address })

describe('e-mail', () => {
  const toAnn = { kind: 'email', address: 'ann@example.org' }

  test.each(
    firstInGate(1, [
      ['550 5.4.5 Daily user sending limit exceeded.', /sending limit/],
      ['554 5.2.252 SendAsDenied; scout not allowed to send as alerts', /Send As/],
    ]),
  )('%s is retried, and is one fault until it works again', async (response, remedy) => {
    mail.rejection = { stage: 'data', response }
    await outage(toAnn)
    await outage({ kind: 'email', address: 'bo@example.org' })
    await retry(3)
    expect(await countedFailures()).toBe(0)
    const [fault, ...more] = await faults()
    expect([fault, more]).toEqual([containing(/Account for alert e-mails/), []])
    expect(fault?.replace(response, '')).toMatch(remedy)
    expect(await accounts.readiness()).toContain(response)

    mail.rejection = null
    await retry(1)
    expect(mail.accepted).toBeGreaterThanOrEqual(2)
    expect(await faults()).toHaveLength(2)
  })

  test('without an account is a fault too, which ends a day after the last attempt', async () => {
    await accounts.configure({ smtp: null })
    await outage(toAnn)
    expect([await faults(), await countedFailures()]).toEqual([[containing(/e-mails.*Set it up/s)], 0])
    await api.admin`update gateway_states set failed_at = failed_at - interval '25 hours'`
    await api.admin`update pages set due_at = now() + interval '1 hour' where state = 'pending'`
    expect(await faults()).toHaveLength(2)
  })

  test('unknown mailboxes never count against the account', async () => {
    mail.rejection = { stage: 'rcpt', response: '550 5.1.1 User unknown' }
    for (const name of ['a', 'b', 'c']) await outage({ kind: 'email', address: `${name}@example.org` })
    expect([await faults(), await countedFailures()]).toEqual([[], 3])
  })

  test('an unexplained rejection of several counts against the account, and is then retried', async () => {
    mail.rejection = { stage: 'data', response: '554 5.0.0 No' }
    for (const name of ['d', 'e', 'f']) await outage({ kind: 'email', address: `${name}@example.org` })
    const [last] = await api.admin`select state from pages where address = 'f@example.org'`
    expect([await faults(), last?.state]).toEqual([[containing(/alert e-mails/)], 'pending'])
  })
})

describe('calls', () => {
  test.each(
    firstInGate(1, [
      [21210, 400],
      [21216, 400],
      [20003, 401],
    ]),
  )("Twilio's %d is retried, and is one fault until a call starts", async (code, status) => {
    twilioRejects(code, status)
    const { monitor } = await outage({ kind: 'voice', address: newPhone() })
    expect(await monitor.pages()).toMatchObject([{ state: 'pending' }])
    await retry(3)
    expect([await faults(), await countedFailures()]).toEqual([[containing(/Account for phone calls/)], 0])
    twilioRejects()
    await retry(1)
    expect(await faults()).toHaveLength(2)
  })

  test('that fail at several numbers are a fault, until a test call starts', async () => {
    for (const address of [newPhone(), newPhone(), newPhone()]) {
      await outage({ kind: 'voice', address })
      await report(address, { CallStatus: 'failed' })
    }
    expect(await faults()).toEqual([containing(/phone calls/)])
    await (await accounts.contact({ kind: 'voice', address: newPhone() })).sendTest()
    expect(await faults()).toHaveLength(2)
  })
})

describe('ntfy', () => {
  const topic = (name: string) => ({ kind: 'ntfy', address: `${chats.origin}/ntfy/${name}` })
  const body = { code: 42908, http: 429, error: 'limit reached: daily message quota reached' }
  const exhaust = () => chats.answer('ntfy', ...Array(50).fill({ status: 429, body }))

  test("the daily limit is everybody's, and a message with an access token does not end its fault", async () => {
    exhaust()
    await outage(topic('ann'))
    await retry(3)
    expect([await faults(), await countedFailures()]).toEqual([[containing(/ntfy.*All customers/s)], 0])
    chats.answer('ntfy')
    await (await accounts.contact(chats.methods.ntfy)).sendTest()
    expect(await faults()).toHaveLength(1)
    await retry(1)
    expect(await faults()).toHaveLength(2)
  })

  test("the limit of an access token is its owner's", async () => {
    exhaust()
    await outage(chats.methods.ntfy)
    expect([await faults(), await countedFailures()]).toEqual([[], 1])
  })
})

describe('SMS receipts', () => {
  test.each(
    firstInGate(1, [
      [30002, /suspended/],
      [30007, /Links in messages/],
      [21703, /sender/],
    ]),
  )('%d is a fault of the gateway, and the SMS is sent again', async (code, remedy) => {
    const phone = sms()
    await outage(phone)
    await report(phone.address, undelivered(code))
    expect([await faults(), await countedFailures()]).toEqual([[containing(remedy)], 0])
    await retry(1)
    await report(phone.address, { MessageStatus: 'delivered' })
    expect([sent.length, (await faults()).length]).toEqual([2, 2])
  })

  async function fail(code: number, phones = [sms()]) {
    await outage(...phones)
    for (const { address } of phones) await report(address, undelivered(code))
  }

  test('without a reason count against the gateway from the third number', async () => {
    for (const _ of [1, 2]) await fail(30008)
    expect(await faults()).toEqual([])
    await fail(30008)
    expect([await faults(), await countedFailures()]).toEqual([[containing(/Gateway twilio/)], 2])
  })

  test.each(firstInGate(1, [30005, 30006, 21610]))('%d never counts against the gateway', async (code) => {
    for (const _ of [1, 2, 3]) await fail(code)
    expect(await faults()).toEqual([])
  })

  test('do not add up across a delivery, even if they arrive after its receipt', async () => {
    const phones = [sms(), sms(), sms(), sms()]
    for (const phone of phones) await outage(phone)
    const [a = '', b = '', delivered = '', c = ''] = phones.map(({ address }) => address)
    await report(delivered, { MessageStatus: 'delivered' })
    for (const address of [a, b, c]) await report(address, undelivered(30008))
    expect(await faults()).toEqual([])
  })

  test("of one customer's dead numbers open no fault for the others, until one of theirs fails too", async () => {
    await accounts.contact(sms())
    await fail(30003, [sms(), sms(), sms(), sms()])
    expect([await faults(), await countedFailures()]).toEqual([[], 4])
    await fail(30003)
    expect(await faults()).toHaveLength(1)
  })

  test('of the only customer are enough', async () => {
    await fail(30008, [sms(), sms(), sms()])
    expect(await faults()).toHaveLength(1)
  })
})

test('an SMS without any gateway is a fault, until one is set up', async () => {
  await accounts.configure({ sms_gateways: [{ kind: 'console' }] })
  await outage(sms())
  expect([await faults(), await countedFailures()]).toEqual([[containing(/SMS gateway.*Add one/s)], 0])
  await accounts.configure({ sms_gateways: accounts.gateways.slice(0, 1) })
  await retry(1)
  expect(await faults()).toHaveLength(2)
})

test('a rejection without a reason does not replace the known one, or its remedy', async () => {
  twilioRejects(20003, 401)
  await outage(sms())
  await api.admin`update pages set due_at = now() + interval '1 hour'`
  twilioRejects(29999)
  await outage(sms())
  expect(await faults()).toEqual([containing(/401.*credentials/s)])
})

test.each([
  ['is called if that is the only other way', [], 1],
  ['is not called if a chat works', [chats.methods.discord], 0],
])('the operator %s', async (_what, others, calls) => {
  const own = [
    { kind: 'email', address: 'op@example.org' },
    { kind: 'voice', address: newPhone() },
  ]
  await accounts.configure({ operator_destinations: [...own, ...others] })
  mail.rejection = { stage: 'data', response: '550 5.4.5 Daily user sending limit exceeded.' }
  await outage({ kind: 'email', address: 'ann@example.org' }, chats.methods.teams)
  await faults()
  await api.admin`update pages set created_at = created_at - interval '2 minutes' where kind = 'fault'`
  await faults()
  mail.rejection = null
  await retry(1)
  await faults()
  expect(sent.map(({ Twiml }) => Twiml)).toEqual(Array(calls).fill(containing(/Account for alert e-mails/)))
})
