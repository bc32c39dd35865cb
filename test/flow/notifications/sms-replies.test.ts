/** Whether a reply acknowledges, what the incident's log says of a reply, and the answer to it. */

import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { MailscoutError } from '../../../common/errors.ts'
import { alicesPhone, bobsPhone, linkIn } from '../../support/alerting/phone-links.ts'
import { annsPhone, startTeam } from '../../support/alerting/team.ts'
import { codeIn, operatorsPhone, type Phones, startPhones } from '../../support/notifications/phones.ts'
import { acknowledgers, watch, woken } from '../../support/notifications/woken.ts'

let phones: Phones
beforeAll(async () => {
  phones = await startPhones()
})
afterAll(() => phones?.api.stop())
beforeEach(() => phones.forgetAll())

async function repliesIn(id: string) {
  const { data } = await phones.must('GET', `incidents/${id}/events`)
  return (data as { type: string; detail: object }[]).flatMap(({ type, detail }) =>
    type === 'reply_received' ? detail : [],
  )
}

test.for(['Ack Code CODE', 'CODE', 'ACK', 'Liked “SMS”'])(
  '%j acknowledges, and Bob sleeps on',
  async (typed) => {
    const { monitor, id, sms, code } = await woken(phones)
    const text = typed.replace('CODE', code).replace('SMS', sms?.text ?? '')
    expect(await phones.reply(alicesPhone, text)).toEqual([`ACKNOWLEDGED shop (shop.example). Code ${code}`])
    expect(await acknowledgers(monitor)).toEqual(['Alice'])
    expect(await repliesIn(id)).toEqual([{ outcome: 'acknowledged', by: 'Alice' }])
    expect(await phones.sentAfter(300)).toEqual([])
    expect(await monitor.pages()).toMatchObject([{ answered_at: expect.any(Number) }])
  },
)

describe('a reply that acknowledges nothing', () => {
  test('is logged without number or text, is told what to send, and Bob is woken', async () => {
    const { monitor, id, code } = await woken(phones)
    expect(await phones.reply(alicesPhone, `can't take ${code}`)).toEqual([
      `NOTHING ACKNOWLEDGED: your reply was not understood. Open: shop. Send ACK ${code}`,
    ])
    expect(await repliesIn(id)).toEqual([{ outcome: 'not_understood', by: 'Alice' }])
    expect(await phones.sentAfter(300)).toMatchObject([{ to: bobsPhone }])
    expect(await monitor.pages()).toMatchObject([{ answered_at: null }, { answered_at: null }])
  })

  test('says whether the incident was acknowledged before, or is over', async () => {
    const { monitor, id, code } = await woken(phones)
    await monitor.acknowledge(id, 'Bob')
    expect(await phones.reply(alicesPhone, code)).toEqual([
      expect.stringMatching(/^ALREADY ACKNOWLEDGED shop/),
    ])
    await monitor.recover()
    await phones.sentAfter()
    expect(await phones.reply(alicesPhone, 'ok')).toEqual([
      expect.stringContaining('(shop.example) is no longer open'),
    ])
    expect(await repliesIn(id)).toMatchObject([{ outcome: 'already_acknowledged' }, { outcome: 'over' }])
  })

  test('gets no answer if it is from a stranger, or from a contact who was not alerted', async () => {
    const { monitor, id, code } = await woken(phones)
    for (const from of ['+61400000099', bobsPhone, 'Telco'])
      expect(await phones.reply(from, `ACK ${code}`)).toEqual([])
    expect(await acknowledgers(monitor)).toEqual([null])
    expect(await repliesIn(id)).toEqual(Array(3).fill({ outcome: 'not_alerted' }))
  })

  test('from a machine ends the exchange soon, and fills no log', async () => {
    const { id, sms } = await woken(phones)
    const answers: string[] = []
    for (let text = sms?.text; text !== undefined; text = answers.at(-1)) {
      const next = await phones.reply(alicesPhone, text)
      if (answers.push(...next) > 10 || next.length === 0) break
    }
    expect(answers).toHaveLength(1)
    for (let count = 0; count < 22; count++)
      answers.push(...(await phones.reply(alicesPhone, `ack ${1000 + count}`)))
    expect(answers).toHaveLength(3)
    expect(await repliesIn(id)).toHaveLength(2 + 20)
  })
})

test('"ok" does not acknowledge an alert that may never have arrived, but its code does', async () => {
  const { first: monitor } = await watch(phones, 'shop')
  await monitor.goDown()
  const { send } = phones.way
  phones.way.send = () => Promise.reject(new MailscoutError('GATEWAY_OUTCOME_UNKNOWN', 'no answer'))
  await phones.sentAfter()
  phones.way.send = send
  await phones.reply(alicesPhone, 'ok thanks')
  expect([await acknowledgers(monitor), (await monitor.pages())[0]?.answered_at]).toEqual([[null], null])
  await phones.reply(alicesPhone, String((await monitor.incidents())[0]?.code))
  expect(await acknowledgers(monitor)).toEqual(['Alice'])
})

test('the operator can switch the answers off', async () => {
  const { monitor, id } = await woken(phones)
  expect(await phones.must('PATCH', 'settings', { sms_answers: false })).toMatchObject({ sms_answers: false })
  expect([await phones.reply(alicesPhone, 'who?'), await phones.reply(alicesPhone, 'ok')]).toEqual([[], []])
  await phones.must('PATCH', 'settings', { sms_answers: true })
  expect(await acknowledgers(monitor)).toEqual(['Alice'])
  expect(await repliesIn(id)).toHaveLength(2)
})

test('"ok" needs a code while two alerts are open, and after a test SMS', async () => {
  const { monitors } = await watch(phones, 'a', 'b')
  for (const monitor of monitors) await monitor.goDown()
  const [first, second] = (await phones.sentAfter()).map(codeIn)
  expect(await phones.reply(alicesPhone, 'ok')).toEqual([
    expect.stringContaining(`Open: ${second}, ${first}. Send ACK and a code`),
  ])
  expect(await phones.reply(alicesPhone, `${first}`)).toEqual([
    `ACKNOWLEDGED a (a.example). Code ${first}. Still open: b. Send ACK ${second}`,
  ])
  expect(await acknowledgers(...monitors)).toEqual(['Alice', null])

  await phones.forgetAll()
  const { monitor } = await woken(phones)
  await phones.must('POST', 'sms-tests', { contact_id: monitor.contactId })
  await phones.reply(alicesPhone, 'ok')
  expect(await acknowledgers(monitor)).toEqual([null])
})

describe('the team and the operator', () => {
  let team: Awaited<ReturnType<typeof startTeam>>
  beforeAll(async () => {
    team = await startTeam(phones.api)
  })

  test("a number that is on both sides stops both, and the customer's log has no name of the team", async () => {
    const [both, teamOnly] = [await team.watch('both', { isOwn: true }), await team.watch('ours')]
    await phones.api.admin`update contact_methods set address = ${annsPhone} where id = ${both.methodId}`
    const id = await both.goDown()
    const sent = await phones.sentAfter()
    expect(sent).toMatchObject([{ to: annsPhone }, { to: annsPhone }])
    expect(await phones.reply(annsPhone, `ACK ${codeIn(sent[0])}`)).toHaveLength(1)
    expect(await both.events()).toEqual(expect.arrayContaining(['acknowledged', 'team_acknowledged']))
    expect(await repliesIn(id)).toEqual([{ outcome: 'acknowledged', by: 'Alice' }])

    const otherId = await teamOnly.goDown()
    await phones.sentAfter()
    await phones.reply(annsPhone, 'ok')
    expect(await repliesIn(otherId)).toEqual([{ outcome: 'acknowledged', by: 'operator' }])
  })

  test("a member whose policy was taken off the monitor does not stop the customer's escalation", async () => {
    const monitor = await team.watch('left', { isOwn: true })
    await monitor.goDown()
    const [sms] = await phones.sentAfter()
    await phones.must('PATCH', `monitors/${monitor.id}`, { team_policy_id: null })
    await phones.reply(annsPhone, `ACK ${codeIn(sms)}`)
    expect(await acknowledgers(monitor)).toEqual([null])
  })

  test('"ok" to UNCONFIRMED delays the alert to the customer', async () => {
    const { first: monitor } = await watch(phones, 'shop')
    await monitor.becomeUnconfirmed()
    expect(await phones.sentAfter()).toMatchObject([{ to: operatorsPhone }])
    expect(await phones.reply(operatorsPhone, 'ok')).toEqual([expect.stringMatching(/^ACKNOWLEDGED shop/)])
    expect(await monitor.incidents()).toMatchObject([{ put_off_at: expect.any(Number) }])
  })

  test("a late reply to UNCONFIRMED does not stop the customer's escalation of the confirmed outage", async () => {
    const { first: monitor } = await watch(phones, 'shop')
    await monitor.becomeUnconfirmed()
    const [sms] = await phones.sentAfter()
    await phones.api
      .admin`update incidents set kind = 'down', down_at = now() where monitor_id = ${monitor.id}`
    expect(await phones.reply(operatorsPhone, `ACK ${codeIn(sms)}`)).toEqual([
      expect.stringContaining('is escalated to other people'),
    ])
    await expect(phones.press(linkIn(sms))).rejects.toThrow('no button')
    expect(await acknowledgers(monitor)).toEqual([null])
  })
})

test("an answer clears the number's earlier failures", async () => {
  const { monitor, code } = await woken(phones)
  await phones.api.admin`
    insert into destination_states (customer_id, address, channel, failures, failed_at, failing_reason)
    values (${monitor.customerId}, ${alicesPhone}, 'sms', 5, now() - interval '1 hour', 'not delivered')`
  await phones.reply(alicesPhone, code)
  expect(await phones.api.admin`select failing_reason from destination_states`).toEqual([
    { failing_reason: null },
  ])
})
