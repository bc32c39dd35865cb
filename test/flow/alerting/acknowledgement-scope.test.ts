/** Which incidents an answer to a message acknowledges, also after monitors or contacts have changed. */

import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { alicesPhone, linkIn } from '../../support/alerting/phone-links.ts'
import { codeIn, type Phones, startPhones } from '../../support/notifications/phones.ts'
import { acknowledgers, regions, watch, woken } from '../../support/notifications/woken.ts'
import type { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let phones: Phones
beforeAll(async () => {
  phones = await startPhones()
})
afterAll(() => phones?.api.stop())
beforeEach(() => phones.forgetAll())

const atOneServer = { mx: 'mx.host.example', address: '192.0.2.25' }

/** One SMS to Alice lists all three. `lead` is the monitor whose code it has. */
async function wokenForThree() {
  const { first, monitors } = await watch(phones, 'a', 'b', 'c')
  await phones.api.admin`
    update escalation_policies set steps = jsonb_set(steps, '{0,after_s}', '60') where id = ${first.policyId}`
  for (const monitor of monitors) await monitor.goDown(regions, atOneServer)
  const [sms, ...more] = await phones.sentAfter(60)
  expect([sms?.text, more]).toEqual([expect.stringMatching(/^DOWN 3 monitors/), []])
  const codes = await Promise.all(monitors.map(async (monitor) => (await monitor.incidents())[0]?.code))
  const lead = monitors[codes.indexOf(codeIn(sms))] as WatchedMonitor
  return { sms, lead, others: monitors.filter((monitor) => monitor !== lead) }
}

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
  const { monitors, first } = await watch(phones, 'a', 'b', 'c')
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
    const { monitor, sms, code } = await woken(phones)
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
    const { monitor, code } = await woken(phones)
    const { admin } = phones.api
    await admin`
      insert into contact_methods (customer_id, id, contact_id, kind, address)
      values (${monitor.customerId}, gen_random_uuid(), ${monitor.contactId}, 'ntfy', 'ntfy.example/alice')`
    await admin`update pages set channel = 'ntfy', address = 'ntfy.example/alice'`
    await phones.reply(alicesPhone, `ACK ${code}`)
    expect(await acknowledgers(monitor)).toEqual(['Alice'])
  })

  test('but not once the number is no longer hers', async () => {
    const { monitor, code } = await woken(phones)
    await phones.api.admin`update contact_methods set address = '+61400000009' where id = ${monitor.methodId}`
    expect(await phones.reply(alicesPhone, code)).toEqual([expect.stringContaining('no longer belongs')])
    expect(await acknowledgers(monitor)).toEqual([null])
  })
})

test('an escalation that does not include Alice goes on, although her SMS lists its incident', async () => {
  const { first, monitors, bobsId } = await watch(phones, 'a', 'b', 'c')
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
