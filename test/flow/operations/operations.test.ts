/** What an operator reads and sets: metrics, the log during a database outage, and retention. */

import { pino } from 'pino'
import { expect, onTestFinished, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import type { Readiness } from '../../../coordinator/core/operations/readiness/readiness.ts'
import { createMetrics } from '../../../coordinator/process/metrics.ts'
import { outageInOneLine } from '../../../coordinator/process/outage-log.ts'
import { connect } from '../../../coordinator/store/db/connection.ts'
import { deleteMonitors } from '../../../coordinator/store/monitors/monitors.ts'
import { sendDue } from '../../support/alerting/phone-links.ts'
import { adminSession } from '../../support/database/address.ts'
import { freshDatabase } from '../../support/database/database.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

test('each scrape counts the current monitors', async () => {
  const own = await freshDatabase()
  onTestFinished(() => own.drop())
  const { registry } = createMetrics(
    { database: own.database, runtime: systemRuntime },
    async () => ({ items: [] }) as unknown as Readiness,
  )
  const first = await WatchedMonitor.create(own)
  await WatchedMonitor.create(own, { beside: first })
  expect(await registry.metrics()).toContain('mailscout_monitors{decision="up"} 2')
  await deleteMonitors(first.sql, [{ customer_id: first.customerId, id: first.id }])
  expect(await registry.metrics()).toContain('mailscout_monitors{decision="up"} 1')
})

test('notifications are counted by channel and state, and the older metric counts only SMS', async () => {
  const own = await freshDatabase()
  onTestFinished(() => own.drop())
  const { registry } = createMetrics(
    { database: own.database, runtime: systemRuntime },
    async () => ({ items: [] }) as unknown as Readiness,
  )
  const monitor = await WatchedMonitor.create(own)
  await own.admin`
    insert into contact_methods (customer_id, id, contact_id, kind, address)
    values (${monitor.customerId}, gen_random_uuid(), ${monitor.contactId}, 'email', 'alice@example.org')`
  await monitor.goDown()
  await sendDue(monitor)
  expect((await registry.metrics()).match(/^mailscout_(notifications|pages)\{.*/gm)?.toSorted()).toEqual([
    'mailscout_notifications{channel="email",state="pending"} 1',
    'mailscout_notifications{channel="sms",state="accepted"} 1',
  ])
})

test('an unavailable database logs one line a minute, and hides no other error', async () => {
  const runtime = new FakeRuntime()
  const lines = [] as string[]
  const logger = pino(
    { hooks: { logMethod: outageInOneLine(runtime) } },
    { write: (line) => lines.push(JSON.parse(line).msg) },
  )
  const sql = connect({ host: '/nonexistent', port: 5432, user: 'a', database: 'a' }, adminSession)
  const err = await sql`select 1`.catch((error: unknown) => error)
  for (let second = 0; second < 90; second++) {
    logger.child({}).error({ err }, 'a worker failed')
    runtime.advance(1000)
  }
  logger.error({ err: { code: 'ENOENT' } }, 'a file is missing')
  expect(lines).toEqual([
    ...Array(2).fill('the database is unavailable; all work is paused'),
    'a file is missing',
  ])
})

test('the retention accepts common notations, but no value so short that roll-ups would lose data', () => {
  const read = (text: string) => readCoordinatorConfig({ MAILSCOUT_RETENTION_DAYS: text }).retentionDays
  expect(['', ' 30 ', '90d', '14 Days', 'Forever'].map(read)).toEqual([
    null,
    30,
    90,
    14,
    Number.POSITIVE_INFINITY,
  ])
  for (const text of ['0', '13', '3 months']) expect(() => read(text)).toThrow('14 days or more')
})
