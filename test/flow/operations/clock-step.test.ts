/** The database's clock cannot be set here, so these tests move what is stored an hour ahead instead. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { hourMs } from '../../../common/durations.ts'
import { slotStartMs } from '../../../common/timetable.ts'
import { followClock } from '../../../coordinator/flow/operations/clock-step.ts'
import { declareQueues } from '../../../coordinator/process/queues.ts'
import { queueContextOf } from '../../support/coordinator/all-queues.ts'
import { assignNext } from '../../support/coordinator/queues.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

const follow = ({ context }: WatchedMonitor) => followClock(context, declareQueues(queueContextOf(context)))

async function setClockBack(monitor: WatchedMonitor): Promise<void> {
  const { admin } = own
  const { state } = await monitor.state()
  const later = JSON.parse(JSON.stringify(state), (_, value) =>
    typeof value === 'number' && value > 0 ? value + hourMs : value,
  )
  await admin`update monitor_states set state = ${admin.json(later)} where monitor_id = ${monitor.id}`
  await admin`update monitors set epoch_at = epoch_at + interval '1 hour'`
  await admin`update assignments set epoch_ms = ${monitor.startMs + 3 * hourMs}`
  await admin`
    update full_results set started_at = started_at + interval '1 hour',
      finished_at = finished_at + interval '1 hour', ingested_at = ingested_at + interval '1 hour'`
  await admin`update clock_mark set seen_at = now() + interval '1 hour'`
  await monitor.passTime(-3600)
  await Promise.all([follow(monitor), follow(monitor)])
  await assignNext(monitor.context)
  await monitor.evaluate()
}

test('the schedule goes on, the escalation does not wait an hour, and the incident can end', async () => {
  const steps = [{ after_s: 0 }, { after_s: 600 }]
  const monitor = await WatchedMonitor.create(own, { steps, settings: { period_s: 300 } })
  await monitor.goDown()
  await setClockBack(monitor)
  const nowMs = await own.database.nowMs()

  const assignments = await own.admin<{ epoch_ms: number; phase_ms: number; first_slot: number }[]>`
    select * from assignments where generation = 2 and last_slot is null`
  expect(assignments).toHaveLength(3)
  for (const one of assignments)
    expect(slotStartMs({ ...one, period_s: 300 }, one.first_slot)).toBeLessThan(nowMs + 310_000)
  // A probe would reject all its assignments for a lower one.
  expect(await own.admin`select from assignments where last_slot = -1`).toHaveLength(3)
  expect(await own.admin`select from pages where due_at > now()`).toHaveLength(0)
  expect(
    await own.admin`select from alert_reviews where due_at > now() + interval '10 minutes'`,
  ).toHaveLength(0)

  for (const region of ['eu', 'us'])
    await monitor.report(region, [{ outcome: 'ok', agoS: -60, tookS: 0, ...(await monitor.job(region)) }])
  await monitor.evaluate()
  expect((await monitor.state()).decision).toBe('up')
  const [incident] = await monitor.incidents()
  expect(incident?.last_fail_at).toBeLessThan(nowMs)
})

test('other queues keep their spacing, and a pause still ends at its time', async () => {
  const monitor = await WatchedMonitor.create(own)
  const incidentId = await monitor.goDown()
  const nowMs = await own.database.nowMs()
  await own.admin`update incidents set diagnose_at = ${nowMs + hourMs + 60_000} where id = ${incidentId}`
  await own.admin`update monitors set resume_at = ${nowMs + 2 * hourMs} where id = ${monitor.id}`
  await setClockBack(monitor)
  const [incident] = await monitor.incidents()
  expect(Math.abs(Number(incident?.diagnose_at) - (nowMs + 60_000))).toBeLessThan(30_000)
  expect(await own.admin`select resume_at from monitors where id = ${monitor.id}`).toEqual([
    { resume_at: nowMs + 2 * hourMs },
  ])
  await own.admin`update monitors set assign_at = null`
})

test('failures count at once on a monitor that was added in the time that repeats', async () => {
  const monitor = await WatchedMonitor.create(own, { regions: ['eu'] })
  const joinedMs = (await own.database.nowMs()) + hourMs / 2
  const { id } = monitor.probe('eu')
  await own.admin`update monitors set joined = ${own.admin.json({ [id]: joinedMs })} where id = ${monitor.id}`
  await own.admin`update probes set host_since = ${joinedMs - 1000} where id = ${id}`
  await setClockBack(monitor)
  const failed = { outcome: 'timeout', agoS: -5, tookS: 0, ...(await monitor.job('eu')) } as const
  await monitor.report('eu', [failed], { controls: [monitor.selfCheck(-6)] })
  await monitor.evaluate()
  expect((await monitor.state()).decision).toBe('suspected')
  await own.admin`update monitors set assign_at = null`
})

test('a small correction changes nothing', async () => {
  const monitor = await WatchedMonitor.create(own)
  await own.admin`update clock_mark set seen_at = now() + interval '20 seconds'`
  await follow(monitor)
  expect(await own.admin`select from monitors where assign_at is not null`).toHaveLength(0)
})
