/** The outbox: which notifications are claimed, by whom and for how long, and whom a link belongs to. */

import { describe, expect, test } from 'vitest'
import { saturatedBy } from '../../../coordinator/core/notifications/capacity.ts'
import { saveHeartbeat } from '../../../coordinator/store/fleet/probe-link.ts'
import { claimDueNotifications, nextNotificationDue } from '../../../coordinator/store/notifications/claim.ts'
import {
  acceptNotification,
  type ClaimedNotification,
  cancelNotifications,
  failAttempt,
  noteQueued,
} from '../../../coordinator/store/notifications/outbox.ts'
import { findPhoneLink, insertPhoneLink } from '../../../coordinator/store/notifications/phone-links.ts'
import { findMessageByLink } from '../../../coordinator/store/notifications/sent-messages.ts'
import { dueNotifications } from '../../support/notifications/sending.ts'
import { alive, other, storedMonitor } from '../../support/samples/stored-monitor.ts'
import { newId } from '../../support/samples/watched-monitor.ts'

const stage = storedMonitor()
const { open, close, addNotification, customerId, holding } = stage

const leaseMs = 120_000
const claimOf = (coordinatorId: string, inHand: string[] = []) => ({
  coordinatorId,
  leaseMs,
  inHand,
  saturated: saturatedBy([]),
})
const claim = async (coordinatorId = alive, inHand: string[] = []) =>
  (await claimDueNotifications(stage.sql, dueNotifications(stage.sql), claimOf(coordinatorId, inHand)))[0]
const accepted = {
  gateway: 'first',
  carrier: null,
  providerId: null,
  text: '(repeat) DOWN',
  givesReceipt: false,
  failure: null,
}

async function claimed(): Promise<ClaimedNotification> {
  const notification = await claim()
  if (notification === undefined) throw new Error('nothing is due')
  return notification
}

/** An alert that a live coordinator has claimed. */
async function inFlight(): Promise<ClaimedNotification> {
  await saveHeartbeat(stage.sql, alive)
  await addNotification(await open())
  return await claimed()
}

describe('a notification', () => {
  test('is claimed when due, by one coordinator, with a lease', async () => {
    const incident_id = await open()
    const dueMs = (await stage.nowMs()) + 10_000
    await stage.sql`update pages set due_at = ${dueMs} where id = ${await addNotification(incident_id)}`
    expect((await nextNotificationDue(stage.sql))?.due_ms).toBe(dueMs)
    expect(await claim()).toBeUndefined()
    await stage.passTime(10)
    await saveHeartbeat(stage.sql, alive)
    const first = await holding((sql) => claimDueNotifications(sql, dueNotifications(sql), claimOf(alive)))
    expect(first.value).toMatchObject([{ incident_id, attempts: 1, doubts: 0 }])
    expect(await claim(other)).toBeUndefined()
    await first.end()
    await stage.passTime(110)
    await saveHeartbeat(stage.sql, alive)
    expect(await claim(other)).toBeUndefined()
    await stage.passTime(11)
    await saveHeartbeat(stage.sql, alive)
    expect(await claim(other)).toMatchObject({ attempts: 2, doubts: 1 })
  })

  test('whose sender is offline is claimed by another after five seconds, marked as possibly sent', async () => {
    const { id } = await inFlight()
    await saveHeartbeat(stage.sql, alive)
    await stage.passTime(3)
    expect(await claim(other)).toBeUndefined()
    await stage.passTime(2)
    expect(await claim(alive, [id])).toBeUndefined()
    expect(await claim(other)).toMatchObject({ attempts: 2, doubts: 1 })
  })

  test('that its sender claimed but is not sending is reclaimed by that sender, marked as possibly sent', async () => {
    const { id } = await inFlight()
    expect(await claim(alive, [id])).toBeUndefined()
    expect(await claim(alive)).toMatchObject({ attempts: 2, doubts: 1 })
  })

  test('can be completed only by the holder of its claim', async () => {
    const notification = await inFlight()
    for (const delayMs of [null, 0])
      await failAttempt(stage.sql, notification, other, { delayMs, error: 'not mine', inDoubt: true })
    expect(await cancelNotifications(stage.sql, [notification.id])).toEqual(new Set())
    expect(await acceptNotification(stage.sql, notification, other, accepted)).toHaveLength(0)
    expect(await stage.monitor.pages()).toMatchObject([{ state: 'sending', claimed_by: alive, doubts: 0 }])
    expect(await acceptNotification(stage.sql, notification, alive, accepted)).toHaveLength(1)
    expect(await acceptNotification(stage.sql, notification, alive, accepted)).toHaveLength(0)
    expect(await stage.monitor.pages()).toMatchObject([
      { state: 'accepted', gateway: 'first', text: '(repeat) DOWN', claimed_by: null },
    ])
  })

  test('that is postponed becomes due again, and stays marked as possibly sent', async () => {
    let notification = await inFlight()
    for (const inDoubt of [true, false]) {
      await failAttempt(stage.sql, notification, alive, { delayMs: 15_000, error: 'busy', inDoubt })
      expect(await stage.monitor.pages()).toMatchObject([{ state: 'pending', last_error: 'busy', doubts: 1 }])
      expect(await claim()).toBeUndefined()
      await stage.passTime(15)
      notification = await claimed()
    }
    expect(notification).toMatchObject({ attempts: 3, doubts: 1 })
  })

  test('that a gateway has queued is marked as possibly sent, and the next claim names that gateway', async () => {
    const notification = await inFlight()
    expect(notification.queued_by).toEqual([])
    await noteQueued(stage.sql, notification, other, 'not mine')
    for (const gateway of ['first', 'second']) await noteQueued(stage.sql, notification, alive, gateway)
    expect(await stage.monitor.pages()).toMatchObject([{ state: 'sending', claimed_by: alive }])
    await failAttempt(stage.sql, notification, alive, { delayMs: 0, error: 'queued', inDoubt: false })
    expect(await claim()).toMatchObject({ queued_by: ['first', 'second'], doubts: 2 })
  })

  test('waits for the alert about the same incident to its destination, whichever was written first', async () => {
    const id = await open()
    await addNotification(id, { kind: 'resolved' })
    await addNotification(id)
    const alert = await claimed()
    expect([alert.kind, await claim(alive, [alert.id])]).toEqual(['down', undefined])
    await acceptNotification(stage.sql, alert, alive, accepted)
    expect(await claim()).toMatchObject({ kind: 'resolved' })
  })
})

test('a claim returns no more notifications than requested, whatever the query plan', async () => {
  const id = await open()
  for (let step = 0; step < 10; step++) await addNotification(id, { step, address: `+6140000100${step}` })
  const [notification] = await stage.sql.begin(async (sql) => {
    // Without these, only a join remains that runs its inner side once per row.
    for (const way of ['hashjoin', 'mergejoin', 'hashagg', 'sort', 'material'])
      await sql.unsafe(`set local enable_${way} = off`)
    return await claimDueNotifications(sql, dueNotifications(sql), claimOf(alive))
  })
  expect(await stage.sql`select id from pages where state = 'sending'`).toEqual([{ id: notification?.id }])
})

test('a claim returns one notification per destination, up to the free capacity', async () => {
  const id = await open()
  for (const [step, name] of [...'aabcd'].entries())
    await addNotification(id, {
      step,
      incident_id: null,
      channel: 'webhook',
      address: `https://${name}.example`,
    })
  const take = async (room: number) => {
    const notifications = await claimDueNotifications(stage.sql, dueNotifications(stage.sql), {
      ...claimOf(alive),
      saturated: { ...saturatedBy([]), room },
    })
    return notifications.map(({ address }) => address).toSorted()
  }
  expect(await take(4)).toEqual(['https://a.example', 'https://b.example', 'https://c.example'])
})

describe('links', () => {
  const linkTo = async (changes: Parameters<typeof addNotification>[1]) => {
    const incident_id = await open()
    const token_hash = newId()
    const page_id = newId()
    await addNotification(incident_id, { id: page_id, ...changes })
    await insertPhoneLink(stage.sql, { token_hash, customer_id: customerId(), page_id })
    const message = await findMessageByLink(stage.sql, token_hash)
    return { incident_id, found: message ? await findPhoneLink(stage.sql, message) : null }
  }

  test('a link is found by its hash, with its notification, incident and contact', async () => {
    const { incident_id, found } = await linkTo({})
    const { customer_id, monitor_id } = stage.key
    expect(found).toEqual({
      customer_id,
      monitor_id,
      incident_id,
      kind: 'down',
      address: '+61400000001',
      channel: 'sms',
      who: 'Alice',
      who_id: expect.any(String),
      is_operator: false,
      is_team: false,
    })
    expect(await findMessageByLink(stage.sql, 'another')).toBeUndefined()
  })

  test('a link sent to the operator belongs to the operator, and one sent to a contact’s former number is invalid', async () => {
    const operator = {
      kind: 'unconfirmed',
      recipient: 'operator',
      contact_method_id: null,
      address: '+61400000000',
    } as const
    expect((await linkTo(operator)).found).toMatchObject({ who: 'operator', is_operator: true })
    for (const { id } of await stage.monitor.incidents()) await close(String(id))
    expect((await linkTo({ address: '+61400000009' })).found).toBeNull()
  })
})
