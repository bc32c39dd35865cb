/** PostgreSQL keeps the plans from a quiet time, when these tables were empty, until it next analyzes them. */
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { defaultPoolSizes } from '../../../coordinator/core/operations/connection-budget.ts'
import { notificationQueue } from '../../../coordinator/flow/notifications/dispatcher.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { only } from '../../../coordinator/store/db/listing.ts'
import { markJobsTaken, readJobsToSend } from '../../../coordinator/store/fleet/probe-link.ts'
import { queueContextOf } from '../../support/coordinator/all-queues.ts'
import { reviewAlertsNext, reviewDiagnoses, stepsOf } from '../../support/coordinator/queues.ts'
import { freshDatabase } from '../../support/database/database.ts'
import { copyMonitor } from '../../support/samples/copy-monitor.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

const others = 1000
/** After five runs of a statement, PostgreSQL may settle on one plan. */
const quietOutages = 6

test('an outage is confirmed, alerted and sent without reading the rows of a thousand others', async () => {
  const fresh = await freshDatabase()
  const { admin, address } = fresh
  const poolSizes = { ...defaultPoolSizes, system: 1 }
  const database = await openDatabase({ address, logger, runtime, poolSizes })
  onTestFinished(() => database.close().then(fresh.drop))
  const own = { ...fresh, database }
  // Otherwise several customers' outages would be a mass outage.
  await admin`update fleet set watched = 1000000`
  const first = await WatchedMonitor.create(own)
  const probes = ['eu', 'us', 'ap'].map((region) => first.probe(region))
  const rowsRead = async (): Promise<number> => {
    for (const sql of [database.sender, database.system]) await sql`select pg_stat_force_next_flush()`
    const { count } = only(
      await database.system<{ count: number }[]>`
        select sum(pg_stat_get_tuples_returned(c.oid))::int as count
        from pg_class c left join pg_index i on i.indexrelid = c.oid
        where coalesce(i.indrelid, c.oid) = any('{incidents,escalations,jobs,pages}'::regclass[])`,
    )
    return count
  }
  /** Returns the rows read by each step, without those of the test's own statements. */
  const outage = async () => {
    const monitor = await WatchedMonitor.create(own, { probes })
    const counts: Record<string, number> = {}
    const count = async (step: string, work: () => Promise<unknown>) => {
      const before = await rowsRead()
      await work()
      counts[step] = (await rowsRead()) - before
    }
    await monitor.report('eu', [{ outcome: 'timeout', agoS: 1230 }])
    await count('suspecting', () => monitor.evaluate())
    const job = await monitor.job('us')
    await count('sending jobs', () => readJobsToSend(database.system, first.probe('us').id))
    await count('taking a job', () => markJobsTaken(database.system, first.probe('us').id, [job.job_id]))
    await monitor.report('eu', [{ outcome: 'timeout', agoS: 600, cause: 'retest', attempt: 2 }])
    await count('ingest', () => monitor.report('us', [{ outcome: 'timeout', agoS: 600, ...job }]))
    await count('confirming', () => monitor.evaluate())
    await count('alerting', () => reviewAlertsNext(monitor.context))
    await admin`update incidents set diagnose_at = now() where monitor_id = ${monitor.id}`
    await count('diagnosing', () => reviewDiagnoses(monitor.context))
    const context = queueContextOf(monitor.context)
    const sending = notificationQueue(context)
    await count('sending', stepsOf(context, sending))
    await count('waiting for a retry', async () => sending.urgent?.nextDue?.([]))
    expect(await monitor.events()).toEqual(expect.arrayContaining(['paged', 'page_accepted']))
    return counts
  }
  await admin`vacuum analyze incidents, escalations, jobs, pages`
  for (let count = 0; count < quietOutages; count++) await outage()
  await copyMonitor(admin, first.id, others)
  // Confirmed long enough ago not to count towards a mass outage.
  await admin`
    with copies as (select * from monitors where customer_id = ${first.customerId} and id <> ${first.id}),
    asked as (
      insert into jobs (customer_id, id, monitor_id, probe_id, cause, expires_at, taken_at)
      select customer_id, gen_random_uuid(), id, probe_id, 'confirm', now() + interval '1 hour', taken_at
      from copies, (values (${first.probe('us').id}::uuid, now()), (${first.probe('ap').id}::uuid, null))
        asked (probe_id, taken_at)),
    sent as (
      insert into pages (customer_id, id, incident_id, kind, step, round, recipient, address, text, state, due_at)
      select customer_id, id, id, 'down', 0, 0, id, id, '', 'accepted', now() from copies),
    escalated as (
      insert into escalations (customer_id, subject_id, owner_id, monitor_id)
      select customer_id, id, customer_id, id from copies)
    insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, down_at, cause,
      vantages, diagnose_at)
    select customer_id, id, id, right(id::text, 8), 'down', at, at, at, '{}', '[]', 'infinity'
    from copies, date_trunc('day', now() - interval '1 day') at`

  expect(Object.entries(await outage()).filter(([, count]) => count >= others)).toEqual([])
})
