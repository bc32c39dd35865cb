/** What the API says about late, failing and closing notifications, and about those of one contact. */

import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { MailscoutError } from '../../../common/errors.ts'
import type { Gateway } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { writeNotifications } from '../../../coordinator/flow/notifications/write-notifications.ts'
import { readBacklog } from '../../../coordinator/store/operations/backlog.ts'
import { startTeam } from '../../support/alerting/team.ts'
import { dropEarlierAlerts, passAlertTime } from '../../support/alerting/time.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { sendingThrough } from '../../support/coordinator/settings.ts'
import { reviewAlerts, sendNextNotification } from '../../support/notifications/sending.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
let team: Awaited<ReturnType<typeof startTeam>>
beforeAll(async () => {
  api = await startTestApi()
  team = await startTeam(api)
})
afterAll(() => api.stop())
beforeEach(() => dropEarlierAlerts(api.admin))

const working: Gateway = { name: 'spare', kind: 'played', send: async () => ({}) }
const rejecting: Gateway = {
  name: 'main',
  kind: 'played',
  send: () => Promise.reject(new MailscoutError('GATEWAY_REFUSED', 'no credit')),
}

async function send({ context }: WatchedMonitor, ...gateways: Gateway[]): Promise<void> {
  while (await sendNextNotification(sendingThrough(context, gateways)));
}

/** Each attempt is followed by a minute. */
async function reject(monitor: WatchedMonitor, times: number): Promise<void> {
  for (let attempt = 0; attempt < times; attempt++) {
    await send(monitor, rejecting)
    await passAlertTime(api.admin, 60)
  }
}

const list = async (path: string): Promise<Json[]> => (await team.must('GET', path)).data
const pagesOf = (id: string) => list(`pages?incident_id=${id}`)
const failuresOf = async (id: string) =>
  (await list(`incidents/${id}/events`)).filter(({ type }) => type === 'page_attempt_failed')
const minutesLate = ({ accepted_at, first_due_at }: Json) =>
  Math.round((Date.parse(accepted_at) - Date.parse(first_due_at)) / 60_000)

describe('a delay', () => {
  test('includes the retries, whose failures are in the log', async () => {
    const monitor = await WatchedMonitor.create(api)
    const id = await monitor.goDown()
    await reject(monitor, 5)
    await send(monitor, working)
    const [page] = await pagesOf(id)
    expect(page).toMatchObject({ attempts: 6, last_error: null, last_failure: 'main: no credit' })
    expect(minutesLate(page)).toBe(5)
    expect((await failuresOf(id)).map(({ detail }) => detail)).toEqual(
      Array(5).fill({ page_id: page.id, kind: 'down', to: '+61400000001', error: 'main: no credit' }),
    )
  })

  test('includes the time for which no coordinator took a step that was due', async () => {
    const monitor = await WatchedMonitor.create(api, { steps: [{ after_s: 0 }, { after_s: 600 }] })
    const id = await monitor.goDown()
    await send(monitor, working)
    await monitor.passTime(17 * 60)
    await send(monitor, working)
    expect((await pagesOf(id)).map(minutesLate)).toEqual([7, 0])
  })

  test('goes on when a message about a group replaces the one that was failing', async () => {
    const first = await team.watch('first')
    const firstId = await first.goDown(undefined, { mx: 'mx.host.example', address: '192.0.2.25' })
    await reject(first, 3)
    const second = await team.watch('second')
    const secondId = await second.goDown(undefined, { mx: 'mx.host.example', address: '192.0.2.25' })
    await reject(first, 1)
    expect(Math.round((await readBacklog(api.admin)).oldest_s.page / 60)).toBe(4)
    await send(first, working)
    const sent = [(await pagesOf(firstId))[0], (await pagesOf(secondId))[0]]
    expect(sent.map(minutesLate)).toEqual([4, 1])
    expect(sent).toMatchObject(Array(2).fill({ attempts: 2, last_failure: 'main: no credit' }))
    // The customers can read these logs.
    expect([...(await failuresOf(firstId)), ...(await failuresOf(secondId))]).toEqual([])
    expect(await list(`pages?contact_id=${team.ann.id}`)).toMatchObject([
      { state: 'accepted' },
      { state: 'cancelled' },
    ])
  })
})

describe('the log', () => {
  test('has a rejection that the next gateway covered', async () => {
    const monitor = await WatchedMonitor.create(api)
    const id = await monitor.goDown()
    await send(monitor, rejecting, working)
    expect(await failuresOf(id)).toMatchObject([{ detail: { error: 'main: no credit', moves_on: true } }])
  })

  test('says when it stops listing the failures of a destination', async () => {
    const monitor = await WatchedMonitor.create(api)
    const id = await monitor.goDown()
    await reject(monitor, 12)
    const marks = (await failuresOf(id)).map(({ detail }) => detail.is_last)
    expect(marks).toEqual([...Array(9).fill(undefined), true])
  })

  test('has no failed attempt to reach the operator', async () => {
    const monitor = await WatchedMonitor.create(api)
    await monitor.becomeUnconfirmed()
    await reject(monitor, 1)
    const id = String((await monitor.incidents())[0]?.id)
    expect(await pagesOf(id)).toMatchObject([{ kind: 'unconfirmed', last_failure: 'main: no credit' }])
    expect(await failuresOf(id)).toEqual([])
  })
})

test('the last notification tells a closed incident from a resolved one', async () => {
  const endings = []
  for (const isByHand of [true, false]) {
    const monitor = await WatchedMonitor.create(api)
    const id = await monitor.goDown()
    await send(monitor, working)
    await (isByHand ? team.must('POST', `incidents/${id}/resolve`) : monitor.recover())
    await reviewAlerts(monitor.context)
    endings.push((await pagesOf(id)).map(({ ending }) => ending))
  }
  expect(endings).toEqual([
    ['closed', null],
    ['resolved', null],
  ])
})

describe("a contact's notifications", () => {
  const kindsOf = async (id: string) => (await list(`pages?contact_id=${id}`)).map(({ kind }) => kind)

  test('include those to its former number and about no incident, and stay hidden from others', async () => {
    const monitor = await WatchedMonitor.create(api)
    const { contactId, methodId, customerId, context, sql } = monitor
    await monitor.goDown()
    await send(monitor, working)
    await writeNotifications(
      { ...context, sql },
      { customer_id: customerId, id: null },
      { kind: 'warning', alert: { type: 'text', text: 'WARNING' } },
      [{ recipient: methodId, contact_method_id: methodId, channel: 'sms', address: '+61400000001' }],
    )
    await team.must('PATCH', `contacts/${contactId}`, { methods: [{ kind: 'sms', address: '+61491570158' }] })
    await reviewAlerts(context)
    expect(await kindsOf(contactId)).toEqual(['down', 'warning', 'down'])
    const { ask } = await api.customer('Other')
    for (const id of [contactId, team.ann.id])
      expect((await ask('GET', `/v1/pages?contact_id=${id}`)).body.data).toEqual([])
  })

  test('include those to a phone that it shares, from when it has that number', async () => {
    const monitor = await WatchedMonitor.create(api)
    const methods = [{ kind: 'sms', address: '+61400000001' }]
    const add = (name: string) =>
      team.must('POST', 'contacts', { customer_id: monitor.customerId, name, methods })
    const early = await add('Early')
    await monitor.goDown()
    const late = await add('Late')
    expect([await kindsOf(early.id), await kindsOf(late.id)]).toEqual([['down'], []])
  })
})
