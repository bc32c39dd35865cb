/** What a reply or a link acknowledges, what the incident's log says of a reply, and the answer to it. */

import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { MailscoutError } from '../../../common/errors.ts'
import { alicesPhone, bobsPhone, linkIn, putBobOnCall } from '../../support/alerting/phone-links.ts'
import { annsPhone, startTeam } from '../../support/alerting/team.ts'
import { codeIn, operatorsPhone, type Phones, startPhones } from '../../support/notifications/phones.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let phones: Phones
beforeAll(async () => {
  phones = await startPhones()
})
afterAll(() => phones?.api.stop())
beforeEach(() => phones.forgetAll())

const regions = ['eu', 'us']
const atOneServer = { mx: 'mx.host.example', address: '192.0.2.25' }

/** Alice is alerted at once, and Bob after five minutes. */
async function watch(...names: string[]) {
  const monitors: WatchedMonitor[] = []
  for (const name of names) {
    const settings = { name, target: { address: `scout@${name}.example` } }
    const [beside] = monitors
    monitors.push(await WatchedMonitor.create(phones.api, { regions, settings, ...(beside && { beside }) }))
  }
  const [first] = monitors as [WatchedMonitor]
  return { first, monitors, bobsId: await putBobOnCall(first) }
}

async function woken() {
  const { first: monitor, bobsId } = await watch('shop')
  const id = await monitor.goDown()
  const [sms] = await phones.sentAfter()
  return { monitor, bobsId, id, sms, code: codeIn(sms) }
}

/** One SMS to Alice lists all three. `lead` is the monitor whose code it has. */
async function wokenForThree() {
  const { first, monitors } = await watch('a', 'b', 'c')
  await phones.api.admin`
    update escalation_policies set steps = jsonb_set(steps, '{0,after_s}', '60') where id = ${first.policyId}`
  for (const monitor of monitors) await monitor.goDown(regions, atOneServer)
  const [sms, ...more] = await phones.sentAfter(60)
  expect([sms?.text, more]).toEqual([expect.stringMatching(/^DOWN 3 monitors/), []])
  const codes = await Promise.all(monitors.map(async (monitor) => (await monitor.incidents())[0]?.code))
  const lead = monitors[codes.indexOf(codeIn(sms))] as WatchedMonitor
  return { sms, lead, others: monitors.filter((monitor) => monitor !== lead) }
}

const acknowledgers = (...monitors: WatchedMonitor[]) =>
  Promise.all(monitors.map(async (monitor) => (await monitor.incidents()).at(-1)?.acknowledged_by))

async function repliesIn(id: string) {
  const { data } = await phones.must('GET', `incidents/${id}/events`)
  return (data as { type: string; detail: object }[]).flatMap(({ type, detail }) =>
    type === 'reply_received' ? detail : [],
  )
}

test.for(['Ack Code CODE', 'CODE', 'ACK', 'Liked “SMS”'])(
  '%j acknowledges, and Bob sleeps on',
  async (typed) => {
    const { monitor, id, sms, code } = await woken()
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
    const { monitor, id, code } = await woken()
    expect(await phones.reply(alicesPhone, `can't take ${code}`)).toEqual([
      `NOTHING ACKNOWLEDGED: your reply was not understood. Open: shop. Send ACK ${code}`,
    ])
    expect(await repliesIn(id)).toEqual([{ outcome: 'not_understood', by: 'Alice' }])
    expect(await phones.sentAfter(300)).toMatchObject([{ to: bobsPhone }])
    expect(await monitor.pages()).toMatchObject([{ answered_at: null }, { answered_at: null }])
  })

  test('says whether the incident was acknowledged before, or is over', async () => {
    const { monitor, id, code } = await woken()
    await monitor.acknowledge(id, 'Bob')
    expect(await phones.reply(alicesPhone, code)).toEqual([
      expect.stringMatching(/^ALREADY ACKNOWLEDGED shop/),
    ])
    await monitor.recover()
    await phones.sentAfter()
    expect(await phones.reply(alicesPhone, 'ok')).toEqual([expect.stringContaining('(shop.example) is over')])
    expect(await repliesIn(id)).toMatchObject([{ outcome: 'already_acknowledged' }, { outcome: 'over' }])
  })

  test('gets no answer if it is from a stranger, or from a contact who was not alerted', async () => {
    const { monitor, id, code } = await woken()
    for (const from of ['+61400000099', bobsPhone, 'Telco'])
      expect(await phones.reply(from, `ACK ${code}`)).toEqual([])
    expect(await acknowledgers(monitor)).toEqual([null])
    expect(await repliesIn(id)).toEqual(Array(3).fill({ outcome: 'not_alerted' }))
  })

  test('from a machine ends the exchange soon, and fills no log', async () => {
    const { id, sms } = await woken()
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
  const { first: monitor } = await watch('shop')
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
  const { monitor, id } = await woken()
  expect(await phones.must('PATCH', 'settings', { sms_answers: false })).toMatchObject({ sms_answers: false })
  expect([await phones.reply(alicesPhone, 'who?'), await phones.reply(alicesPhone, 'ok')]).toEqual([[], []])
  await phones.must('PATCH', 'settings', { sms_answers: true })
  expect(await acknowledgers(monitor)).toEqual(['Alice'])
  expect(await repliesIn(id)).toHaveLength(2)
})

test('"ok" needs a code while two alerts are open, and after a test SMS', async () => {
  const { monitors } = await watch('a', 'b')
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
  const { monitor } = await woken()
  await phones.must('POST', 'sms-tests', { contact_id: monitor.contactId })
  await phones.reply(alicesPhone, 'ok')
  expect(await acknowledgers(monitor)).toEqual([null])
})

describe('one SMS lists three monitors', () => {
  const changes: Record<string, (lead: WatchedMonitor) => Promise<unknown>> = {
    recovers: (lead) => lead.recover(),
    'is acknowledged by Bob': async (lead) =>
      lead.acknowledge(String((await lead.incidents())[0]?.id), 'Bob'),
    'is paused': (lead) => phones.must('POST', `monitors/${lead.id}/pause`, {}),
    'is deleted': (lead) => phones.must('DELETE', `monitors/${lead.id}`),
  }

  test.for(Object.keys(changes))(
    'the one with the code %s, and the code covers the others',
    async (change) => {
      const { sms, lead, others } = await wokenForThree()
      await changes[change]?.(lead)
      expect(await phones.reply(alicesPhone, `ACK ${codeIn(sms)}`)).toContainEqual(
        expect.stringMatching(/^ACKNOWLEDGED \w \(\w\.example\) and 1 more/),
      )
      expect(await acknowledgers(...others)).toEqual(['Alice', 'Alice'])
    },
  )

  test('the one with the code is deleted, and the link covers the others', async () => {
    const { sms, lead, others } = await wokenForThree()
    await changes['is deleted']?.(lead)
    await phones.press(linkIn(sms))
    expect(await acknowledgers(...others)).toEqual(['Alice', 'Alice'])
    expect((await lead.pages())[0]?.answered_at).toEqual(expect.any(Number))
  })

  test("another one's code, from the page, covers all", async () => {
    const { lead, others } = await wokenForThree()
    await phones.reply(alicesPhone, `ACK ${(await others[0]?.incidents())?.[0]?.code}`)
    expect(await acknowledgers(lead, ...others)).toEqual(['Alice', 'Alice', 'Alice'])
  })
})

test('the code in STILL DOWN covers all that it lists', async () => {
  const { monitors, first } = await watch('a', 'b', 'c')
  await phones.must('PATCH', `escalation-policies/${first.policyId}`, {
    steps: [{ after_s: 0, contact_ids: [first.contactId] }],
  })
  const [b, c] = monitors.slice(1) as [WatchedMonitor, WatchedMonitor]
  for (const monitor of [b, first, c]) {
    await monitor.goDown(regions, atOneServer)
    await phones.sentAfter(300)
  }
  await phones.must('POST', `monitors/${first.id}/pause`, {})
  await phones.sentAfter()
  const [update] = await phones.sentAfter(300)
  expect(update?.text).toMatch(/^STILL DOWN 2 monitors/)
  await phones.reply(alicesPhone, `Code ${codeIn(update)}`)
  expect(await acknowledgers(b, c)).toEqual(['Alice', 'Alice'])
})

describe('whatever counts as her alert, Alice can acknowledge', () => {
  test('after her contact was made anew with the same number, which gets no second alert', async () => {
    const { monitor, sms, code } = await woken()
    const methods = [{ kind: 'sms', address: '+61491570158' }]
    await phones.api.admin`update contact_methods set address = '+61491570158' where id = ${monitor.methodId}`
    await phones.api.admin`update pages set address = '+61491570158'`
    const anew = await phones.must('POST', 'contacts', {
      customer_id: monitor.customerId,
      name: 'A. Lee',
      methods,
    })
    const steps = [{ after_s: 0, contact_ids: [anew.id] }]
    await phones.must('PATCH', `escalation-policies/${monitor.policyId}`, { steps })
    await phones.must('DELETE', `contacts/${monitor.contactId}`)
    expect(await phones.sentAfter()).toEqual([])
    expect(await phones.readPage(linkIn(sms))).toContain('Acknowledge Stops the escalation')
    await phones.reply('+61491570158', `ACK ${code}`)
    expect(await acknowledgers(monitor)).toEqual(['A. Lee'])
  })

  test('by SMS, if only her push message arrived', async () => {
    const { monitor, code } = await woken()
    const { admin } = phones.api
    await admin`
      insert into contact_methods (customer_id, id, contact_id, kind, address)
      values (${monitor.customerId}, gen_random_uuid(), ${monitor.contactId}, 'ntfy', 'ntfy.example/alice')`
    await admin`update pages set channel = 'ntfy', address = 'ntfy.example/alice'`
    await phones.reply(alicesPhone, `ACK ${code}`)
    expect(await acknowledgers(monitor)).toEqual(['Alice'])
  })

  test('but not once the number is no longer hers', async () => {
    const { monitor, code } = await woken()
    await phones.api.admin`update contact_methods set address = '+61400000009' where id = ${monitor.methodId}`
    expect(await phones.reply(alicesPhone, code)).toEqual([expect.stringContaining('no longer belongs')])
    expect(await acknowledgers(monitor)).toEqual([null])
  })
})

test('an escalation that does not include Alice goes on, although her SMS lists its incident', async () => {
  const { first, monitors, bobsId } = await watch('a', 'b', 'c')
  const [, bobs, hers] = monitors as [WatchedMonitor, WatchedMonitor, WatchedMonitor]
  const { id } = await phones.must('POST', 'escalation-policies', {
    customer_id: first.customerId,
    name: 'Only Bob',
    steps: [{ after_s: 900, contact_ids: [bobsId] }],
  })
  await phones.api.admin`update monitors set escalation_policy_id = ${id} where id = ${bobs.id}`
  for (const monitor of monitors) await monitor.goDown(regions, atOneServer)
  for (const seconds of [0, 120]) await phones.sentAfter(seconds)
  await phones.must('POST', `monitors/${first.id}/pause`, {})
  await phones.sentAfter()
  const update = (await phones.sentAfter(300)).find(({ to }) => to === alicesPhone)
  expect(update?.text).toMatch(/^STILL DOWN 2 monitors/)
  await phones.reply(alicesPhone, 'ack')
  expect(await acknowledgers(bobs, hers)).toEqual([null, 'Alice'])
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
    const { first: monitor } = await watch('shop')
    await monitor.becomeUnconfirmed()
    expect(await phones.sentAfter()).toMatchObject([{ to: operatorsPhone }])
    expect(await phones.reply(operatorsPhone, 'ok')).toEqual([expect.stringMatching(/^ACKNOWLEDGED shop/)])
    expect(await monitor.incidents()).toMatchObject([{ put_off_at: expect.any(Number) }])
  })

  test("a late reply to UNCONFIRMED does not stop the customer's escalation of the confirmed outage", async () => {
    const { first: monitor } = await watch('shop')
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
  const { monitor, code } = await woken()
  await phones.api.admin`
    insert into destination_states (customer_id, address, channel, failures, failed_at, failing_reason)
    values (${monitor.customerId}, ${alicesPhone}, 'sms', 5, now() - interval '1 hour', 'not delivered')`
  await phones.reply(alicesPhone, code)
  expect(await phones.api.admin`select failing_reason from destination_states`).toEqual([
    { failing_reason: null },
  ])
})
