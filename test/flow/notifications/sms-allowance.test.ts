/**
 * When a customer exceeds its daily SMS allowance, the operator is notified once and no alert is
 * withheld.
 */

import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Gateway } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { listSmsOverages } from '../../../coordinator/store/notifications/sms-allowance.ts'
import { testSetup } from '../../support/coordinator/api.ts'
import { sendingThrough } from '../../support/coordinator/settings.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { sendNextNotification } from '../../support/notifications/sending.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { reviewInstallation } from '../../support/warnings/installation.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

test('the operator is notified once, and the alerts are still sent', async () => {
  const monitor = await WatchedMonitor.create(own)
  const sent: string[] = []
  const gateway: Gateway = {
    name: 'sound',
    kind: 'played',
    async send({ to, text }) {
      sent.push(`${to} ${text}`)
      return {}
    },
  }
  const sending = sendingThrough(monitor.context, [gateway])
  const sendAll = async () => {
    while (await sendNextNotification(sending)) {}
    return sent.splice(0)
  }
  const review = () => reviewInstallation({ ...monitor.context, setup: testSetup() })
  const customer = own.admin`(select service_level_id from customers where id = ${monitor.customerId})`
  await monitor.goDown()
  await own.admin`
    insert into pages (customer_id, id, kind, step, round, recipient, address, text, facts, due_at)
    select customer_id, gen_random_uuid(), 'warning', 0, 0, 'somebody', '+61400000002', 'WARNING',
      '{"type": "text", "text": "WARNING"}', now()
    from incidents`
  expect(await sendAll()).toHaveLength(2)

  await review()
  expect(await sendAll()).toEqual([])
  await own.admin`update service_levels set sms_per_day = 1, name = 'small' where id = ${customer}`
  await review()
  await review()
  const told = await sendAll()
  expect(told).toEqual([
    expect.stringMatching(
      /^\+61400000000 SMS LIMIT Example: 2 in 24 h, small allows 1\. Alerts are still sent\. Code \w{4}$/,
    ),
  ])
  expect(await listSmsOverages(own.admin)).toMatchObject([{ name: 'Example', sms: 2, sms_per_day: 1 }])

  expect((await monitor.pages()).at(-1)).toMatchObject({ kind: 'sms_exceeded' })

  await own.admin`update pages set accepted_at = accepted_at - interval '25 hours'`
  await review()
  expect(await sendAll()).toEqual([
    expect.stringMatching(/^\+61400000000 CLEARED SMS limit of Example: resolved\. Was: 2 in 24 h/),
  ])
})

test('a customer that has had only warnings by SMS counts too', async () => {
  const { context, customerId } = await WatchedMonitor.create(own)
  await own.admin`
    insert into pages (customer_id, id, kind, step, round, recipient, address, text, state, due_at, accepted_at)
    select ${customerId}, gen_random_uuid(), 'warning', 0, 0, 'somebody', '+61400000002', '', 'accepted', now(), now()
    from generate_series(1, 101)`
  await reviewInstallation({ ...context, setup: testSetup() })
  expect(
    await own.admin`select text from pages where kind = 'sms_exceeded' and customer_id = ${customerId}`,
  ).toMatchObject([
    { text: expect.stringMatching(/^SMS LIMIT Example: 101 in 24 h, .* Alerts are still sent$/) },
  ])
})
