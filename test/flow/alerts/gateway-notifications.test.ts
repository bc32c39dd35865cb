/**
 * Pages and gateways that take a message without sending it: a Kannel without a link, a console. The store is
 * real.
 */

import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { MailscoutError } from '../../../common/errors.ts'
import { createGateways, parseGateways } from '../../../coordinator/channels/sms/gateways/config.ts'
import type { Gateway } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { beat } from '../../../coordinator/store/fleet/probe-link.ts'
import { dropEarlierAlerts } from '../../support/alert-time.ts'
import { freshDatabase, type TestDatabase } from '../../support/database.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { type SendContext, sendNextNotification } from '../../support/sending.ts'
import { sendingThrough } from '../../support/settings.ts'
import { newId, WatchedMonitor } from '../../support/watched-monitor.ts'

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
  ...{ name, kind: 'played', sent: [], way },
  async send({ text }) {
    this.sent.push(text.slice(0, 13))
    if (this.way !== 'takes') throw new MailscoutError(codes[this.way], `${name} ${this.way}`)
    return {}
  },
})

/** Sends what is due as one coordinator, which knows nothing that the store does not tell it. */
async function send(...gateways: Gateway[]): Promise<void> {
  const coordinatorId = newId()
  await beat(monitor.sql, coordinatorId)
  const context: SendContext = sendingThrough({ ...monitor.context, coordinatorId }, gateways)
  while (await sendNextNotification(context));
}
const notification = async () => (await monitor.pages())[0]

describe('a gateway that has the page and no way to send it', () => {
  test('is no acceptance: the next one gets it at once, marked as a repeat', async () => {
    const [kannel, next] = [gateway('kannel', 'queues'), gateway('next', 'takes')]
    await send(kannel, next)
    expect(next.sent).toEqual(['(repeat) DOWN'])
    expect(await notification()).toMatchObject({
      state: 'accepted',
      gateway: 'next',
      text: expect.stringMatching(/^\(repeat\) DOWN/),
    })
  })

  test('never gets it again, from no coordinator: the others do, until one takes it', async () => {
    const [kannel, next] = [gateway('kannel', 'queues'), gateway('next', 'refuses')]
    for (let minute = 0; minute < 5; minute++) {
      await send(kannel, next)
      await monitor.passTime(60)
    }
    expect(kannel.sent).toHaveLength(1)
    expect(next.sent).toEqual(Array(5).fill('(repeat) DOWN'))
    expect(await notification()).toMatchObject({
      state: 'pending',
      last_error: 'kannel: queued there by an earlier attempt, but not sent; next: next refuses',
    })
    next.way = 'takes'
    await send(kannel, next)
    expect(await notification()).toMatchObject({ state: 'accepted', gateway: 'next' })
  })

  test('is asked no more where its coordinator dies before the next one has answered', async () => {
    const kannel = gateway('kannel', 'queues')
    const died = newId()
    await beat(monitor.sql, died)
    const hanging: Gateway = { name: 'next', kind: 'played', send: () => new Promise(() => {}) }
    void sendNextNotification(sendingThrough({ ...monitor.context, coordinatorId: died }, [kannel, hanging]))
    await expect.poll(async () => (await notification())?.queued_by).toEqual(['kannel'])
    await own.admin`update coordinators set seen_at = now() - interval '6 seconds' where id = ${died}`
    const next = gateway('next', 'takes')
    await send(kannel, next)
    expect([kannel.sent, next.sent]).toEqual([['DOWN Mail of '], ['(repeat) DOWN']])
  })

  test('alone: the page stays open and says why, and whoever may be told later hears of the end', async () => {
    const kannel = gateway('kannel', 'queues')
    await send(kannel)
    expect(await notification()).toMatchObject({ state: 'pending', last_error: 'kannel: kannel queues' })
    await monitor.passTime(60)
    await send(kannel)
    expect(kannel.sent).toHaveLength(1)
    await monitor.recover()
    kannel.way = 'takes'
    await monitor.passTime(2)
    await send(kannel)
    expect(kannel.sent[1]).toMatch(/^UP /)
  })

  test('before one that is silent: the repeat goes to neither twice', async () => {
    const [kannel, silent, last] = [
      gateway('kannel', 'queues'),
      gateway('silent', 'is silent'),
      gateway('last', 'takes'),
    ]
    await send(kannel, silent, last)
    expect([kannel, silent, last].map(({ sent }) => sent.length)).toEqual([1, 1, 1])
    expect(await notification()).toMatchObject({ state: 'accepted', gateway: 'last' })
  })

  test('may have told somebody: acknowledging still cancels the alert, and the recovery follows', async () => {
    await send(gateway('kannel', 'queues'))
    const [{ id } = {}] = await monitor.incidents()
    await monitor.acknowledge(String(id), 'Ann')
    const next = gateway('next', 'takes')
    await monitor.passTime(60)
    await send(gateway('kannel', 'queues'), next)
    expect([next.sent, (await notification())?.state]).toEqual([[], 'cancelled'])
    await monitor.recover()
    await send(next)
    expect(next.sent).toEqual([expect.stringMatching(/^UP /)])
  })
})

describe('a console at the end of the list', () => {
  const consoleBeside = (real: object[]) => {
    const printed: string[] = []
    const settings = parseGateways(JSON.stringify([...real, { kind: 'console' }]))
    const surroundings = { runtime: new FakeRuntime(), write: (text: string) => void printed.push(text) }
    return { printed, console: createGateways(settings, surroundings).at(-1) as Gateway }
  }

  test('swallows nothing that the others refused: it is printed once, and asked for until they take it', async () => {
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
      last_error: expect.stringMatching(/^real: real refuses; console: .*cannot reach a phone/),
    })
    real.way = 'takes'
    await send(real, console)
    expect(await notification()).toMatchObject({ state: 'accepted', gateway: 'real' })
  })

  test('alone takes every page, as in a trial', async () => {
    const { printed, console } = consoleBeside([])
    await send(console)
    expect(printed.join()).toContain('DOWN Mail of Example')
    expect(await notification()).toMatchObject({ state: 'accepted', gateway: 'console' })
  })
})

test("a gateway's answer with half an emoji or a NUL is recorded, so the page is not sent again", async () => {
  const broken: Gateway = {
    ...gateway('broken', 'refuses'),
    send: () => Promise.reject(new MailscoutError('GATEWAY_REFUSED', 'no credit \ud83d')),
  }
  await send(broken, { ...gateway('next', 'takes'), send: async () => ({ providerId: 'id\0' }) })
  expect(await notification()).toMatchObject({ state: 'accepted', gateway: 'next' })
})
