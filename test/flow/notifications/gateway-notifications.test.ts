/**
 * Gateways that accept a message without sending it: Kannel without a link, and the console. The store is
 * real.
 */

import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { MailscoutError } from '../../../common/errors.ts'
import { createGateways, parseGateways } from '../../../coordinator/channels/sms/gateways/config.ts'
import type { Gateway } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { saveHeartbeat } from '../../../coordinator/store/fleet/probe-link.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { sendingThrough } from '../../support/coordinator/settings.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { type SendContext, sendNextNotification } from '../../support/notifications/sending.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
let monitor: WatchedMonitor
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())
beforeEach(async () => {
  await dropEarlierAlerts(own.admin)
  monitor = await WatchedMonitor.create(own)
  await monitor.goDown()
})

type Way = 'takes' | 'queues' | 'refuses' | 'is silent'
const codes = {
  queues: 'GATEWAY_QUEUED',
  refuses: 'GATEWAY_REFUSED',
  'is silent': 'GATEWAY_OUTCOME_UNKNOWN',
} as const

type Played = Gateway & { sent: string[]; way: Way }
const gateway = (name: string, way: Way): Played => ({
  name,
  kind: 'played',
  sent: [],
  way,
  async send({ text }) {
    this.sent.push(text.slice(0, 13))
    if (this.way !== 'takes') throw new MailscoutError(codes[this.way], `${name} ${this.way}`)
    return {}
  },
})

/** Sends due notifications as a new coordinator, which has no state besides the store. */
async function send(...gateways: Gateway[]): Promise<void> {
  const coordinatorId = newId()
  await saveHeartbeat(monitor.sql, coordinatorId)
  const context: SendContext = sendingThrough({ ...monitor.context, coordinatorId }, gateways)
  while (await sendNextNotification(context));
}
const notification = async () => (await monitor.pages())[0]

describe('a gateway that queues an alert but cannot send it', () => {
  test('does not count as accepting: the next gateway gets the alert at once, marked as a repeat', async () => {
    const kannel = gateway('kannel', 'queues')
    const next = gateway('next', 'takes')
    await send(kannel, next)
    expect(next.sent).toEqual(['(repeat) DOWN'])
    expect(await notification()).toMatchObject({
      state: 'accepted',
      gateway: 'next',
      text: expect.stringMatching(/^\(repeat\) DOWN/),
    })
  })

  test('never gets it again from any coordinator, while the others are retried until one accepts', async () => {
    const kannel = gateway('kannel', 'queues')
    const next = gateway('next', 'refuses')
    for (let minute = 0; minute < 5; minute++) {
      await send(kannel, next)
      await monitor.passTime(60)
    }
    expect(kannel.sent).toHaveLength(1)
    expect(next.sent).toEqual(Array(5).fill('(repeat) DOWN'))
    expect(await notification()).toMatchObject({
      state: 'pending',
      last_error: 'kannel: queued there by an earlier attempt, but not sent; next refuses',
    })
    next.way = 'takes'
    await send(kannel, next)
    expect(await notification()).toMatchObject({ state: 'accepted', gateway: 'next' })
  })

  test('is not tried again if its coordinator dies before the next gateway responds', async () => {
    const kannel = gateway('kannel', 'queues')
    const died = newId()
    await saveHeartbeat(monitor.sql, died)
    const hanging: Gateway = { name: 'next', kind: 'played', send: () => new Promise(() => {}) }
    void sendNextNotification(sendingThrough({ ...monitor.context, coordinatorId: died }, [kannel, hanging]))
    await expect.poll(async () => (await notification())?.queued_by).toEqual(['kannel'])
    await own.admin`update coordinators set seen_at = now() - interval '6 seconds' where id = ${died}`
    const next = gateway('next', 'takes')
    await send(kannel, next)
    expect([kannel.sent, next.sent]).toEqual([['DOWN Mail of '], ['(repeat) DOWN']])
  })

  test('as the only gateway, leaves the alert pending with the reason, and the recovery notification still follows', async () => {
    const kannel = gateway('kannel', 'queues')
    await send(kannel)
    expect(await notification()).toMatchObject({ state: 'pending', last_error: 'kannel queues' })
    await monitor.passTime(60)
    await send(kannel)
    expect(kannel.sent).toHaveLength(1)
    await monitor.recover()
    kannel.way = 'takes'
    await monitor.passTime(2)
    await send(kannel)
    expect(kannel.sent[1]).toMatch(/^WAS DOWN /)
  })

  test('followed by an unresponsive gateway: neither gets the alert twice', async () => {
    const kannel = gateway('kannel', 'queues')
    const silent = gateway('silent', 'is silent')
    const last = gateway('last', 'takes')
    await send(kannel, silent, last)
    expect([kannel, silent, last].map(({ sent }) => sent.length)).toEqual([1, 1, 1])
    expect(await notification()).toMatchObject({ state: 'accepted', gateway: 'last' })
  })

  test('may have delivered it: acknowledging still cancels the alert, and the recovery notification follows', async () => {
    await send(gateway('kannel', 'queues'))
    const [{ id } = {}] = await monitor.incidents()
    await monitor.acknowledge(String(id), 'Ann')
    const next = gateway('next', 'takes')
    await monitor.passTime(60)
    await send(gateway('kannel', 'queues'), next)
    expect([next.sent, (await notification())?.state]).toEqual([[], 'cancelled'])
    await monitor.recover()
    await send(next)
    expect(next.sent).toEqual([expect.stringMatching(/^WAS DOWN /)])
  })
})

describe('a console at the end of the list', () => {
  const consoleBeside = (real: object[], isDemo = false) => {
    const printed: string[] = []
    const settings = parseGateways(JSON.stringify([...real, { kind: 'console' }]))
    const surroundings = {
      runtime: new FakeRuntime(),
      write: (text: string) => void printed.push(text),
      isDemo,
    }
    return { printed, console: createGateways(settings, surroundings).at(-1) as Gateway }
  }

  test('does not consume an alert that the others rejected: it is printed once, and retried until they accept', async () => {
    const { printed, console } = consoleBeside([{ kind: 'kannel', account: 'u', secret: 'p' }])
    const real = gateway('real', 'refuses')
    for (let minute = 0; minute < 3; minute++) {
      await send(real, console)
      await monitor.passTime(60)
    }
    expect(real.sent).toHaveLength(3)
    expect(printed).toHaveLength(1)
    expect(await notification()).toMatchObject({
      state: 'pending',
      last_error: expect.stringMatching(/^real refuses; console: .*cannot reach a phone/),
    })
    real.way = 'takes'
    await send(real, console)
    expect(await notification()).toMatchObject({ state: 'accepted', gateway: 'real' })
  })

  test('fails outside the demo even if it is the only gateway, and prints no link', async () => {
    const { printed, console } = consoleBeside([])
    const context = { ...sendingThrough(monitor.context, [console]), publicUrl: 'https://scout.example' }
    await sendNextNotification(context)
    expect(await notification()).toMatchObject({ state: 'pending', accepted_at: null })
    expect(printed.join()).toContain('DOWN Mail of Example')
    expect(printed.join()).not.toContain('/a/')
  })

  test('accepts every alert in the demo, if it is the only gateway', async () => {
    const { printed, console } = consoleBeside([], true)
    await send(console)
    expect(printed.join()).toContain('DOWN Mail of Example')
    expect(await notification()).toMatchObject({ state: 'accepted', gateway: 'console' })
  })
})

test('a gateway response with half an emoji or a NUL is recorded, so the alert is not sent again', async () => {
  const broken: Gateway = {
    ...gateway('broken', 'refuses'),
    send: () => Promise.reject(new MailscoutError('GATEWAY_REFUSED', 'no credit \ud83d')),
  }
  await send(broken, { ...gateway('next', 'takes'), send: async () => ({ providerId: 'id\0' }) })
  expect(await notification()).toMatchObject({ state: 'accepted', gateway: 'next' })
})
