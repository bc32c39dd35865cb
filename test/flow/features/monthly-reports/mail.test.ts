/** The monthly e-mail, through a real SMTP listener. */

import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { text as readText } from 'node:stream/consumers'
import { SMTPServer } from 'smtp-server'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { addMonths, monthAt } from '../../../../coordinator/core/time/days.ts'
import { mailDueMs } from '../../../../coordinator/features/monthly-reports/core/mail.ts'
import {
  reportMailQueue,
  reportScheduleQueue,
} from '../../../../coordinator/features/monthly-reports/flow/queues.ts'
import { startTestApi, type TestApi } from '../../../support/coordinator/api.ts'
import { withHeavyWork } from '../../../support/coordinator/heavy-work.ts'
import { addPerson } from '../../../support/coordinator/people.ts'
import { contextOf, nextOf } from '../../../support/coordinator/queues.ts'
import { testSettings } from '../../../support/coordinator/settings.ts'

const settings = testSettings()
let messages: string[]
/** What the server does at the end of a message. */
let answer: (done: (error?: Error) => void) => void
const server = new SMTPServer({
  disabledCommands: ['AUTH', 'STARTTLS'],
  disableReverseLookup: true,
  onData: (stream, _, done) => void readText(stream).then((text) => messages.push(text) && answer(done)),
})
const reject =
  (responseCode: number): typeof answer =>
  (done) =>
    done(Object.assign(new Error('not now'), { responseCode }))

let api: TestApi
let id: string
/** The latest month whose report is due. */
const month = addMonths(monthAt('UTC', Date.now() - 6 * 3_600_000), -1)

beforeAll(async () => {
  api = await startTestApi({ settings })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.server.address() as AddressInfo
  const smtp = { host: '127.0.0.1', port, tls: 'none', from: 'reports@provider.example' }
  await api.operator('PATCH', '/v1/settings', { smtp })
  await api.admin`insert into branding (name) values ('Northwind IT')`
})
afterAll(async () => {
  server.close()
  await api.stop()
})
beforeEach(async () => {
  messages = []
  answer = (done) => done()
  const report_recipients = ['it@acme.example', 'boss@acme.example']
  const customer = { name: 'Acme', service_level: 'standard', report_recipients }
  id = (await api.operator('POST', '/v1/customers', customer)).body.id
})

async function work(): Promise<void> {
  const context = withHeavyWork({ ...contextOf(api.database), settings })
  while (await nextOf(reportScheduleQueue)(context)) {}
  while (await nextOf<typeof context>(reportMailQueue)(context)) {}
}
const endMonth = () =>
  api.admin`update customers set report_due_at = ${mailDueMs(month, 'UTC')} where id = ${id}`
const passTime = () => api.admin`update report_mails set due_at = now() where customer_id = ${id}`
const shown = async () => (await api.operator('GET', `/v1/reports?month=${month}&limit=1`)).body.data[0]

test('nothing is sent before the month has ended, and then three coordinators send one message', async () => {
  await work()
  expect([messages, (await shown()).mail_state]).toEqual([[], null])
  for (let round = 0; round < 2; round++) {
    await endMonth()
    await Promise.all([work(), work(), work()])
    await passTime()
  }
  expect(messages).toHaveLength(1)
  for (const part of [
    'From: Northwind IT <reports@provider.example>',
    'To: it@acme.example, boss@acme.example',
    'Subject: Mail service report: Acme,',
    `filename=report-${month}.html`,
    `filename=report-${month}.csv`,
  ])
    expect(messages[0]).toContain(part)
  expect(await shown()).toMatchObject({ mail_state: 'sent' })
})

test('a deferred message is sent later, and a rejected one is not', async () => {
  await endMonth()
  answer = reject(451)
  await work()
  expect(await shown()).toMatchObject({
    mail_state: 'pending',
    mail_response: expect.stringContaining('451'),
  })
  answer = reject(554)
  for (let round = 0; round < 2; round++) {
    await passTime()
    await work()
  }
  expect([messages.length, (await shown()).mail_state]).toEqual([2, 'failed'])
})

test('no other coordinator repeats a message whose sender hangs or has died', async () => {
  await endMonth()
  const arrived = Promise.withResolvers<() => void>()
  answer = arrived.resolve
  const first = work()
  const accept = await arrived.promise
  await passTime()
  await work()
  expect([messages.length, (await shown()).mail_state]).toEqual([1, 'unknown'])
  accept()
  await first
  expect(await shown()).toMatchObject({ mail_state: 'sent' })
})

test('recipients who are removed and added later do not get the months in between', async () => {
  await endMonth()
  for (const report_recipients of [[], ['it@acme.example']])
    await api.operator('PATCH', `/v1/customers/${id}`, { report_recipients })
  await work()
  expect(messages).toEqual([])
})

describe('Send it to me', () => {
  const send = (ask: TestApi['operator'], body = { month }, headers = {}) =>
    ask('POST', `/v1/reports/${id}/send-to-me`, body, headers)
  const header = (message = '', name: string) => new RegExp(`^${name}:\\s+(.*)$`, 'm').exec(message)?.[1]

  test("sends the operator the same e-mail, and the customer's still follows", async () => {
    const ann = await addPerson(api, api.operator, { scope: 'operator' })
    const once = { 'idempotency-key': 'preview' }
    expect((await send(ann.ask, { month }, once)).body).toMatchObject({
      address: ann.email,
      outcome: 'accepted',
    })
    await send(ann.ask, { month }, once)
    expect([messages.length, (await shown()).mail_state]).toEqual([1, null])
    await endMonth()
    await work()
    const [preview, real] = messages
    expect(messages.map((one) => header(one, 'To'))).toEqual([
      ann.email,
      'it@acme.example, boss@acme.example',
    ])
    expect(header(preview, 'Message-ID')).not.toBe(header(real, 'Message-ID'))
    for (const name of ['From', 'Subject']) expect(header(preview, name)).toBe(header(real, name))
    expect(preview).toContain(`filename=report-${month}.html`)
    answer = reject(554)
    expect((await send(ann.ask)).body).toMatchObject({ response: expect.stringContaining('554') })
  })

  test('is closed to customers, limited, and says what is missing', async () => {
    const detail = async (body = { month }) => (await send(api.operator, body)).body.detail
    expect((await send((await api.customer('Curious')).ask)).status).toBe(403)
    expect(await detail({ month: '2999-01' })).toContain('future')
    expect(await detail()).toContain('has no e-mail address')
    const operator_destinations = [{ kind: 'email', address: 'noc@provider.example' }]
    await api.operator('PATCH', '/v1/settings', { operator_destinations })
    expect((await send(api.operator)).body.address).toBe('noc@provider.example')
    const many = await Promise.all(Array.from({ length: 33 }, () => send(api.operator)))
    expect(many.map(({ status }) => status)).toContain(429)
    await api.operator('PATCH', '/v1/settings', { smtp: null, operator_destinations: [] })
    expect(await detail()).toContain('no account for alert e-mails')
  })
})
