/** What telling a customer about an unconfirmed incident expects of both stores. */
import { describe, expect, test } from 'vitest'
import type { InformedRecipient } from '../../../coordinator/store/alerts/outbox.ts'
import { alive, onBothStores } from '../../support/both-stores.ts'

onBothStores((stage) => {
  const { within, open, addPage, claim, customerId } = stage
  const cause = { outcome: 'timeout', place: 'our_side', text: 'our probe unproven' } as const
  const read = (id: string) => within((tx) => tx.readIncident(customerId(), id))
  const named = (id: string) => ({ customer_id: customerId(), id })
  const accept = async () => {
    const [page] = await claim()
    if (page === undefined) throw new Error('no page is due')
    await within((tx) => tx.acceptPage(page, alive, { gateway: 'first', providerId: null, text: page.text }))
  }

  describe('an outage that nobody can confirm', () => {
    test('is noted as seen by a quorum, with what it saw, and as seen no longer', async () => {
      const id = await open('unconfirmed')
      await within((tx) => tx.witnessIncident(named(id), { at_ms: 1_800_000_000_000, cause, vantages: [] }))
      expect(await read(id)).toMatchObject({
        witnessed_at: 1_800_000_000_000,
        cause: { text: 'our probe unproven' },
      })
      await within((tx) => tx.witnessIncident(named(id), null))
      expect(await read(id)).toMatchObject({ witnessed_at: null, cause: { text: 'our probe unproven' } })
    })

    test('counts as one mail system, and no more as it is confirmed', async () => {
      const id = await open('unconfirmed')
      expect(await within((tx) => tx.countUnjudgedSystems(customerId()))).toBe(1)
      expect(await within((tx) => tx.listUnjudged(customerId()))).toEqual([named(id)])
      await within((tx) => tx.closeIncident(customerId(), id, 1_800_000_000_000))
      expect(await within((tx) => tx.countUnjudgedSystems(customerId()))).toBe(0)
      expect(await within((tx) => tx.listUnjudged(null))).toEqual([])
    })

    test('is put off by the operator once, and the customer is asked all the same', async () => {
      const id = await open('unconfirmed')
      const putOff = () => within((tx) => tx.putOffIncident(named(id), 'the operator', 1_900_000_000_000))
      expect([await putOff(), await putOff()]).toEqual([true, false])
      expect(await read(id)).toMatchObject({
        acknowledged_at: expect.any(Number),
        put_off_at: expect.any(Number),
      })
      expect(await within((tx) => tx.listUnjudged(null))).toEqual([])
      await within((tx) => tx.askCustomer(named(id)))
      expect(await read(id)).toMatchObject({ acknowledged_at: null, put_off_at: expect.any(Number) })
    })

    test('of which the customer was told has its next step an hour later, and is open to his word', async () => {
      const id = await open('unconfirmed')
      await addPage(id)
      const due_ms = await stage.ground.nowMs()
      await within((tx) => tx.setNextStep(customerId(), id, { step: 1, round: 0, due_ms }))
      await within((tx) => tx.putOffIncident(named(id), 'the operator', due_ms + 3_600_000))
      expect(await read(id)).toMatchObject({ acknowledged_at: null, next_step_at: due_ms + 3_600_000 })
    })

    test('has no further step while some see mail pass, and has its first look all the same', async () => {
      const id = await open('unconfirmed')
      const due_ms = await stage.ground.nowMs()
      await within((tx) => tx.setNextStep(customerId(), id, { step: 1, round: 0, due_ms }))
      expect(await within((tx) => tx.claimDueStep())).toBeNull()
      await within((tx) => tx.setNextStep(customerId(), id, { step: 0, round: 0, due_ms }))
      expect(await within((tx) => tx.claimDueStep())).toMatchObject({ id })
    })

    test('that the customer has acknowledged stays so as it is confirmed; the word of the operator does not', async () => {
      const id = await open('unconfirmed')
      const confirm = () =>
        within((tx) =>
          tx.confirmIncident({
            ...named(id),
            since_at: 1,
            last_good_at: null,
            flapping: false,
            cause,
            vantages: [],
          }),
        )
      await within((tx) => tx.acknowledgeIncident(named(id), 'operator'))
      await confirm()
      expect(await read(id)).toMatchObject({ kind: 'down', acknowledged_at: null })
      await addPage(id)
      await within((tx) => tx.acknowledgeIncident(named(id), 'Alice'))
      await confirm()
      expect(await read(id)).toMatchObject({ acknowledged_at: expect.any(Number) })
    })
  })

  test('whether the operator hears is known by his newest page', async () => {
    const id = await open('unconfirmed')
    const read = () => within((tx) => tx.readOperatorPage())
    expect(await read()).toBeNull()
    await stage.ground.beat(alive)
    await addPage(id, { kind: 'unconfirmed', recipient: 'operator', contact_method_id: null })
    expect(await read()).toMatchObject({ state: 'pending', created_ms: expect.any(Number) })
    await accept()
    expect(await read()).toMatchObject({ state: 'accepted' })
  })

  test('a phone that heard that mail is not watched is known until it hears the end', async () => {
    const id = await open('unconfirmed')
    const told = () => within((tx) => tx.listNotWatched(customerId()))
    await addPage(id, {
      kind: 'unconfirmed',
      recipient: 'operator',
      contact_method_id: null,
      address: '+61400000000',
    })
    await addPage(id, { kind: 'unconfirmed' })
    expect(await told()).toEqual([{ incident_id: id, address: '+61400000001', resolved: false }])
    await within((tx) => tx.closeIncident(customerId(), id, 1_800_000_000_000))
    expect(await told()).toMatchObject([{ resolved: true }])
    await addPage(id, { kind: 'unconfirmed_resolved' })
    expect(await told()).toEqual([])
  })

  test("the operator's word takes back his own page, and none of the customer's", async () => {
    const id = await open('unconfirmed')
    await addPage(id, { kind: 'unconfirmed', recipient: 'operator', contact_method_id: null })
    await addPage(id)
    const cancelled = await within((tx) => tx.cancelUnheardPages(customerId(), id, 'operator'))
    expect(cancelled).toHaveLength(1)
    const informed: InformedRecipient[] = await within((tx) => tx.readInformed(customerId(), id, 'down'))
    expect(informed).toEqual([])
    expect((await stage.ground.pages()).map(({ state }) => state).toSorted()).toEqual([
      'cancelled',
      'pending',
    ])
  })

  test('that somebody looks after it spares a customer no word that his mail is not watched', async () => {
    const id = await open('unconfirmed')
    await stage.ground.beat(alive)
    await addPage(id, { kind: 'unconfirmed' })
    await within((tx) => tx.acknowledgeIncident(named(id), 'operator'))
    expect(await claim()).toMatchObject([{ outdated: false, awaited: true }])
  })
})
