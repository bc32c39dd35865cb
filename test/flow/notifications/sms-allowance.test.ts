/**
 * When a customer exceeds its daily SMS allowance, the operator is notified once a day and no alert is
 * withheld.
 */

import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Gateway } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { reviewSmsAllowances } from '../../../coordinator/flow/notifications/sms-allowance.ts'
import { listSmsOverages } from '../../../coordinator/store/notifications/sms-allowance.ts'
import { sendingThrough } from '../../support/coordinator/settings.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { sendNextNotification } from '../../support/notifications/sending.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

test('the operator is notified once a day, and the alerts are still sent', async () => {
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
  const customer = own.admin`(select service_level_id from customers where id = ${monitor.customerId})`
  await monitor.goDown()
  await own.admin`
    insert into pages (customer_id, id, kind, step, round, recipient, address, text, due_at)
    select customer_id, gen_random_uuid(), 'warning', 0, 0, 'somebody', '+61400000002', 'WARNING', now()
    from incidents`
  expect(await sendAll()).toHaveLength(2)

  await reviewSmsAllowances(monitor.context)
  expect(await sendAll()).toEqual([])
  await own.admin`update service_levels set sms_per_day = 1, name = 'small' where id = ${customer}`
  await reviewSmsAllowances(monitor.context)
  await reviewSmsAllowances(monitor.context)
  const told = await sendAll()
  expect(told).toEqual([
    expect.stringMatching(
      /^\+61400000000 SMS LIMIT Example: 2 in 24 h, small allows 1\. Alerts are still sent\. Code \w{4}$/,
    ),
  ])
  expect(await listSmsOverages(own.admin)).toMatchObject([{ name: 'Example', sms: 2, sms_per_day: 1 }])

  await own.admin`update notice_keys set quiet_until = quiet_until - interval '25 hours'`
  await reviewSmsAllowances(monitor.context)
  expect(await sendAll()).toHaveLength(1)
  await own.admin`update pages set accepted_at = accepted_at - interval '25 hours'`
  expect(await listSmsOverages(own.admin)).toEqual([])
})
