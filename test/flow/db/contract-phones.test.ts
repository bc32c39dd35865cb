/** What answers from the phone expect of both stores: whose a link is, and taking the next step early. */
import { expect, test } from 'vitest'
import { onBothStores } from '../../support/both-stores.ts'
import { newId } from '../../support/watched-monitor.ts'

onBothStores((stage) => {
  const { within, open, addPage, customerId } = stage
  const linkTo = async (changes: Parameters<typeof addPage>[1]) => {
    const incident_id = await open()
    const [token_hash, page_id] = [newId(), newId()]
    await addPage(incident_id, { id: page_id, ...changes })
    await within((tx) => tx.insertPhoneLink({ token_hash, customer_id: customerId(), page_id }))
    return { incident_id, page_id, found: await within((tx) => tx.findPhoneLink(token_hash)) }
  }

  test('a link is known by its hash, with the page, the incident and the contact', async () => {
    const { incident_id, page_id, found } = await linkTo({})
    const { customer_id, monitor_id } = stage.ground.monitor
    expect(found).toEqual({
      ...{ customer_id, monitor_id, incident_id, page_id, kind: 'down', address: '+61400000001' },
      ...{ channel: 'sms', who: 'Alice', is_operator: false, is_team: false },
    })
    expect(await within((tx) => tx.findPhoneLink('another'))).toBeNull()
  })

  test('a link to the operator is his, and one to a phone that the contact has no more is nobody’s', async () => {
    const operator = {
      kind: 'unconfirmed',
      recipient: 'operator',
      contact_method_id: null,
      address: '+61400000000',
    } as const
    expect((await linkTo(operator)).found).toMatchObject({ who: 'operator', is_operator: true })
    await within(async (tx) => {
      for (const incident of await stage.ground.incidents())
        await tx.closeIncident(customerId(), String(incident.id), 0)
    })
    expect((await linkTo({ address: '+61400000009' })).found).toBeNull()
  })

  test('a step is taken early in place of the next one, once, and not while it is held', async () => {
    const id = await open()
    const [next, later] = [
      { step: 1, round: 0 },
      { step: 2, round: 0 },
    ]
    const due_ms = (await stage.ground.nowMs()) + 300_000
    const hasten = () => within((tx) => tx.hastenStep(customerId(), id, next, later))
    await within((tx) => tx.holdStep(customerId(), id, next, due_ms))
    expect(await hasten()).toBe(false)
    await within((tx) => tx.setNextStep(customerId(), id, { step: 0, round: 1, due_ms }))
    expect(await hasten()).toBe(false)
    await within((tx) => tx.setNextStep(customerId(), id, { ...next, due_ms }))
    expect([await hasten(), await hasten()]).toEqual([true, false])
    expect(await within((tx) => tx.claimDueStep())).toMatchObject({ id, next_step: 2, next_round: 0 })
    expect(await within((tx) => tx.hastenStep(customerId(), id, later, later))).toBe(false)
  })
})
