/** Work that cannot change anything is left out, and is done as soon as it can. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { probeRecheckMs } from '../../../coordinator/core/evaluation/confirmation-jobs.ts'
import { takeReport } from '../../../coordinator/flow/reporters/take-server-report.ts'
import { lockMonitor } from '../../../coordinator/store/evaluation/evaluation.ts'
import { monitorsToEvaluate } from '../../../coordinator/store/evaluation/evaluation-queue.ts'
import { readJobsToSend, testsNowAtOnce } from '../../../coordinator/store/fleet/probe-link.ts'
import { saveFailure } from '../../../coordinator/store/queues/failures.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { loadEvidenceOf } from '../../support/evaluation/load-evidence.ts'
import { serverReport } from '../../support/samples/server-reports.ts'
import { newId, type ResultSpec, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

describe('while the first location awaits its re-test', () => {
  const lost = { outcome: 'timeout', agoS: 600 } as const

  async function suspect({ hasBacklog }: { hasBacklog: boolean }) {
    const waiting = await WatchedMonitor.create(own)
    const monitor = await WatchedMonitor.create(own)
    await monitor.report('eu', [{ outcome: 'timeout', agoS: 1230, tookS: 1230 }])
    await monitor.evaluate()
    if (hasBacklog)
      await own.admin`
        update monitor_states set judge_at = now() - interval '2 seconds' where monitor_id = ${waiting.id}`
    const answer = async (region: string, result: ResultSpec = lost) => {
      await own.admin`
        update monitor_states set judge_at = now() + ${probeRecheckMs} * interval '1 millisecond'
        where monitor_id = ${monitor.id}`
      await monitor.report(region, [{ ...(await monitor.job(region)), ...result }])
    }
    const isDue = async () =>
      (await own.admin`select from monitor_states where monitor_id = ${monitor.id} and judge_at <= now()`)
        .length > 0
    return { monitor, waiting, answer, isDue }
  }

  test("the others' failures wait in a backlog, and count once the re-test has failed", async () => {
    const { monitor, answer, isDue } = await suspect({ hasBacklog: true })
    for (const region of ['us', 'ap']) await answer(region)
    expect(await isDue()).toBe(false)
    await monitor.report('eu', [{ ...lost, cause: 'retest', attempt: 2 }])
    await monitor.evaluate()
    expect(await monitor.incidents()).toMatchObject([
      { kind: 'down', vantages: [{ vote: 'fail' }, { vote: 'fail' }, { vote: 'fail' }] },
    ])
  })

  test('without a backlog they are evaluated at once, so that the dashboard shows them', async () => {
    const { answer, isDue } = await suspect({ hasBacklog: false })
    await answer('us')
    expect(await isDue()).toBe(true)
  })

  test('a monitor whose evaluation keeps failing is no backlog', async () => {
    const { waiting, answer, isDue } = await suspect({ hasBacklog: true })
    const failure = { item: waiting.id, title: '', error: 'odd', delaysAlerts: true, waitMsMax: 0 }
    await saveFailure(own.admin, { ...monitorsToEvaluate, ...failure })
    await own.admin`update failed_items set retry_at = now() + interval '1 hour'`
    await answer('us')
    expect(await isDue()).toBe(true)
  })

  test.each(['ok', 'blocked', 'not_run'] as const)('a result that is %s never waits', async (outcome) => {
    const { answer, isDue } = await suspect({ hasBacklog: true })
    await answer('us', { outcome, agoS: 5, tookS: 1 })
    expect(await isDue()).toBe(true)
  })

  test('nor does a failure after the re-test has been evaluated', async () => {
    const { monitor, answer, isDue } = await suspect({ hasBacklog: false })
    await monitor.report('eu', [{ ...lost, cause: 'retest', attempt: 2 }])
    await monitor.evaluate()
    await own.admin`
      update monitor_states set judge_at = now() - interval '2 seconds' where monitor_id <> ${monitor.id}`
    await answer('us')
    expect(await isDue()).toBe(true)
  })
})

test('earlier weeks are searched for a location that has no newer tests', async () => {
  const monitor = await WatchedMonitor.create(own)
  const startedMs = monitor.startMs - 20 * dayMs
  await own.admin`update monitors set created_at = ${startedMs - dayMs} where id = ${monitor.id}`
  await own.admin`select add_result_week(${startedMs})`
  await own.admin`
    insert into full_results (id, started_at, finished_at, customer_id, monitor_id, probe_id, region,
      generation, cause, attempt, outcome, stages, detail)
    values (${uuidv7({ ...systemRuntime, wallMs: () => startedMs })}, ${startedMs}, ${startedMs},
      ${monitor.customerId}, ${monitor.id}, ${monitor.probe('us').id}, 'us', 1, 'slot', 1, 'ok', '[]', '{}')`
  const claimed = await lockMonitor(monitor.sql, monitor.customerId, monitor.id)
  if (claimed === null) throw new Error('the monitor is not there')
  const { locations } = await loadEvidenceOf(monitor.sql, claimed)
  expect(locations.flatMap(({ tests }) => tests)).toMatchObject([{ started_ms: startedMs }])
})

test("an incident that nothing can explain is not reviewed, until its customer's reporter begins", async () => {
  const [monitor, other] = [await WatchedMonitor.create(own), await WatchedMonitor.create(own)]
  const ids = [await monitor.goDown(), await other.goDown()]
  const due = async () =>
    (await own.admin`select id from incidents where id = any(${ids}::uuid[]) and diagnose_at <= now()`).map(
      ({ id }) => id,
    )
  expect(await due()).toEqual([])
  const reporterId = newId()
  await own.admin`insert into reporters (id, customer_id, name) values (${reporterId}, ${monitor.customerId}, 'mx1')`
  await takeReport(monitor.context, reporterId, serverReport())
  expect(await due()).toEqual(ids.slice(0, 1))
})

test('jobs that were sent are not read again, and hold back as many others', async () => {
  const monitor = await WatchedMonitor.create(own)
  const probeId = monitor.probe('eu').id
  await own.admin`
    insert into jobs (customer_id, id, monitor_id, probe_id, cause, expires_at)
    select ${monitor.customerId}, gen_random_uuid(), ${monitor.id}, ${probeId}, 'test_now',
      now() + interval '1 hour'
    from generate_series(1, ${2 * testsNowAtOnce}::int)`
  const read = async (sentIds: string[]) =>
    (await readJobsToSend(monitor.sql, probeId, sentIds)).map(({ id }) => id)
  const first = await read([])
  expect(await read(first.slice(0, 30))).toEqual(first.slice(30))
})
