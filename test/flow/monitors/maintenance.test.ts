/** During maintenance, tests continue, nobody is alerted and escalations wait. Uses a real database. */

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hourMs, isoTime } from '../../../common/durations.ts'
import { type Schedule, weekdays } from '../../../coordinator/core/monitors/maintenance.ts'
import { inTransaction } from '../../../coordinator/flow/context.ts'
import { endIncidentByHand } from '../../../coordinator/flow/incidents/incident.ts'
import { reviewAfterEdit } from '../../../coordinator/store/alerting/reviews.ts'
import {
  endMaintenanceWindow,
  insertMaintenanceWindow,
  replaceMaintenanceWindow,
} from '../../../coordinator/store/monitors/maintenance.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { reviewAlertsNext } from '../../support/coordinator/queues.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { sessionsWaitingForLocks } from '../../support/database/locks.ts'
import { reviewAlerts } from '../../support/notifications/sending.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

/** The wait for fresh tests after maintenance, given the settings of these monitors. */
const lookS = 300 + 120

type Announced = { monitorIds?: string[] | null; beginsInMs?: number; endsInMs?: number }

/** A monitor with a window from an hour ago to an hour ahead, created two hours ago. */
async function inMaintenance(
  options: Parameters<typeof WatchedMonitor.create>[1] = {},
  announced: Announced = {},
) {
  await dropEarlierAlerts(own.admin)
  const monitor = await WatchedMonitor.create(own, options)
  const id = newId()
  const settings = (endsInMs: number) => {
    const schedule: Schedule = {
      kind: 'once',
      starts_ms: Date.now() + (announced.beginsInMs ?? -hourMs),
      ends_ms: Date.now() + endsInMs,
    }
    return {
      id,
      customer_id: monitor.customerId,
      name: 'move',
      monitor_ids: announced.monitorIds ?? null,
      schedule,
    }
  }
  await insertMaintenanceWindow(monitor.sql, settings(announced.endsInMs ?? hourMs))
  await own.admin`update maintenance_windows set valid_from = now() - interval '2 hours' where id = ${id}`
  return {
    monitor,
    /** Makes the window end in this many ms, and reviews the incidents that it suppresses. */
    change: async (endsInMs: number) => {
      await replaceMaintenanceWindow(monitor.sql, settings(endsInMs))
      await reviewAfterEdit(monitor.sql, monitor.customerId)
    },
    remove: async () => {
      await endMaintenanceWindow(monitor.sql, monitor.customerId, id)
      await reviewAfterEdit(monitor.sql, monitor.customerId)
    },
    /** Skips to the end of the window, and past the wait for fresh tests. */
    end: async () => {
      await own.admin`
        update maintenance_windows
        set schedule = jsonb_set(schedule, '{ends_ms}', to_jsonb(${Date.now() - lookS * 1000 - 1}::int8))
        where id = ${id}`
      await monitor.passTime(3600 + lookS)
    },
    /** Skips the wait for fresh tests after the window was changed or removed. */
    look: async () => {
      await own.admin`
        update maintenance_windows set valid_until = valid_until - ${lookS + 1} * interval '1 second'
        where id = ${id} and valid_until is not null`
      await monitor.passTime(lookS + 1)
    },
  }
}

/** The notifications written once the alerting engine has caught up. */
async function kinds(monitor: WatchedMonitor): Promise<string[]> {
  await reviewAlerts(monitor.context)
  return (await monitor.pages()).map(({ kind, step }) => `${kind} ${step}`)
}

/** Marks all of the monitor's notifications as sent. */
const arrive = (monitor: WatchedMonitor) => own.admin`
  update pages set state = 'accepted'
  where incident_id in (select id from incidents where monitor_id = ${monitor.id})`

describe('an incident that opens in maintenance', () => {
  test('alerts nobody before the window ends, and starts its escalation then', async () => {
    const { monitor, end } = await inMaintenance({ steps: [{ after_s: 0 }, { after_s: 300 }] })
    await monitor.goDown()
    expect(await monitor.escalations()).toMatchObject([{ held: true, progress: { next: { step: 0 } } }])
    expect(await monitor.events()).toEqual(['opened', 'page_suppressed_by_maintenance'])
    await monitor.passTime(3500)
    expect(await kinds(monitor)).toEqual([])
    await end()
    expect(await kinds(monitor)).toEqual(['down 0'])
    expect(await monitor.escalations()).toMatchObject([{ held: false, progress: { next: { step: 1 } } }])
    await monitor.passTime(300)
    expect(await kinds(monitor)).toEqual(['down 0', 'down 1'])
  })

  test('logs no end time if the maintenance has no foreseeable end', async () => {
    const { monitor } = await inMaintenance({}, { endsInMs: 60 * 24 * hourMs })
    await monitor.goDown()
    const said =
      await own.admin`select detail from incident_events where type = 'page_suppressed_by_maintenance'
      and incident_id in (select id from incidents where monitor_id = ${monitor.id})`
    expect(said).toMatchObject([{ detail: { window_id: expect.any(String) } }])
    expect(said[0]?.detail).not.toHaveProperty('until')
  })

  test('the delay of the first step begins when the window ends', async () => {
    const { monitor, end } = await inMaintenance({ steps: [{ after_s: 120 }] })
    await monitor.goDown()
    await end()
    expect(await kinds(monitor)).toEqual([])
    await monitor.passTime(110)
    expect(await kinds(monitor)).toEqual([])
    await monitor.passTime(10)
    expect(await kinds(monitor)).toEqual(['down 0'])
  })

  test('and ends in it: nobody is notified', async () => {
    const { monitor, end } = await inMaintenance()
    await monitor.goDown()
    await monitor.recover()
    expect(await monitor.incidents()).toMatchObject([{ resolved_at: expect.any(Number) }])
    await end()
    expect(await kinds(monitor)).toEqual([])
    expect(await monitor.events()).toEqual(['opened', 'page_suppressed_by_maintenance', 'resolved'])
  })

  test('and ends in it does not count towards flapping: the next outage and its end are reported normally', async () => {
    const { monitor, end } = await inMaintenance()
    await monitor.goDown()
    await monitor.recover()
    await end()
    await monitor.goDownAgain()
    expect(await monitor.incidents()).toMatchObject([
      { flapping: false },
      { kind: 'down', flapping: false, resolved_at: null },
    ])
    await arrive(monitor)
    await monitor.recover()
    expect(await kinds(monitor)).toEqual(['down 0', 'resolved 0'])
  })

  test('and is acknowledged in it: nobody is alerted afterwards', async () => {
    const { monitor, end } = await inMaintenance()
    const id = await monitor.goDown()
    expect(await monitor.acknowledge(id, 'Alice')).toBe(true)
    await end()
    expect(await kinds(monitor)).toEqual([])
  })

  test('the window is deleted: the escalation starts after the wait for fresh tests', async () => {
    const { monitor, remove, look } = await inMaintenance()
    await monitor.goDown()
    await remove()
    expect(await kinds(monitor)).toEqual([])
    await look()
    expect(await kinds(monitor)).toEqual(['down 0'])
  })

  test('and ends together with the window: the fresh tests pass, and nobody is notified', async () => {
    const { monitor, remove, look } = await inMaintenance()
    await monitor.goDown()
    await remove()
    await reviewAlerts(monitor.context)
    await monitor.recover()
    await look()
    expect(await kinds(monitor)).toEqual([])
  })

  test('the window is extended: alerts stay suppressed', async () => {
    const { monitor, change, end } = await inMaintenance()
    await monitor.goDown()
    await change(3 * hourMs)
    await monitor.passTime(2.9 * 3600)
    expect(await kinds(monitor)).toEqual([])
    expect(await monitor.events()).toEqual(['opened', ...Array(2).fill('page_suppressed_by_maintenance')])
    await end()
    expect(await kinds(monitor)).toEqual(['down 0'])
  })
})

test('deleting a window just as it suppresses an incident still triggers a review', async () => {
  const { monitor, remove, look } = await inMaintenance()
  await monitor.goDown()
  await reviewAfterEdit(monitor.sql, monitor.customerId)
  // The lock stops the engine after it has read the window, and before it saves the result.
  const { looking } = await own.admin.begin(async (sql) => {
    await sql`lock table escalations in share mode`
    const looking = reviewAlertsNext(monitor.context)
    await expect.poll(() => sessionsWaitingForLocks(own.admin)).toBeGreaterThan(0)
    await remove()
    return { looking }
  })
  await looking
  expect(await reviewAlertsNext(monitor.context)).toBe(true)
  await look()
  expect(await kinds(monitor)).toEqual(['down 0'])
})

describe('an incident that is older than the window', () => {
  test('pauses its escalation, then resumes at the same step; the recovery notification goes to those who were alerted', async () => {
    const { monitor, end } = await inMaintenance(
      { steps: [{ after_s: 0 }, { after_s: 300 }] },
      { beginsInMs: hourMs },
    )
    await monitor.goDown()
    expect(await kinds(monitor)).toEqual(['down 0'])
    await arrive(monitor)
    await own.admin`
      update maintenance_windows
      set schedule = jsonb_set(jsonb_set(schedule, '{starts_ms}', '0'), '{ends_ms}',
        to_jsonb(${Date.now() + hourMs}::int8))
      where customer_id = ${monitor.customerId}`
    await monitor.passTime(300)
    expect(await kinds(monitor)).toEqual(['down 0'])
    await end()
    expect(await kinds(monitor)).toEqual(['down 0', 'down 1'])
    await arrive(monitor)
    await monitor.recover()
    expect(await kinds(monitor)).toEqual(['down 0', 'down 1', 'resolved 0'])
  })
})

test('a window for other monitors suppresses nothing', async () => {
  const { monitor } = await inMaintenance({}, { monitorIds: [newId()] })
  await monitor.goDown()
  expect(await kinds(monitor)).toEqual(['down 0'])
  expect(await monitor.events()).not.toContain('page_suppressed_by_maintenance')
})

test('too few healthy locations in maintenance: the operator is alerted once it has ended', async () => {
  const { monitor, end } = await inMaintenance({ regions: ['eu', 'us'] })
  await monitor.report('eu', [{ outcome: 'timeout', agoS: 1260 }])
  await monitor.evaluate()
  await monitor.report('eu', [{ outcome: 'timeout', agoS: 600, cause: 'retest', attempt: 2 }])
  await monitor.evaluate()
  await own.admin`
    update monitor_states
    set state = jsonb_set(state, '{suspicion,deadline_ms}', to_jsonb(${Date.now() - 1000}::int8)),
      judge_at = now()
    where monitor_id = ${monitor.id}`
  await monitor.evaluate()
  expect(await monitor.incidents()).toMatchObject([{ kind: 'unconfirmed' }])
  expect(await monitor.escalations()).toMatchObject([{ held: true }])
  expect(await kinds(monitor)).toEqual([])
  await end()
  expect(await kinds(monitor)).toEqual(['unconfirmed 0'])
  // The incident is reviewed again, because the customer may need an alert. The operator already has one.
  await monitor.passTime(86_400)
  expect(await kinds(monitor)).toEqual(['unconfirmed 0'])
})

describe('an outage that is reported after it has ended', () => {
  const minuteMs = 60_000
  /** Messages were lost for 40 min in both regions, ending this many minutes ago. Later tests pass. */
  const wasDown = async (monitor: WatchedMonitor, ...untilMin: number[]) => {
    const lost = (agoMin: number) => ({
      outcome: 'timeout' as const,
      agoS: agoMin * 60,
      cause: 'open' as const,
    })
    const back = (agoMin: number) => ({ outcome: 'ok' as const, agoS: agoMin * 60, cause: 'open' as const })
    const controls = Array.from({ length: 80 }, (_, nth) => monitor.selfCheck(nth * 300))
    for (const region of ['eu', 'us']) {
      const outages = untilMin.flatMap((end) => [
        ...[end + 40, end + 25, end + 12].map(lost),
        ...[end, end - 10].map(back),
      ])
      await monitor.report(region, [...outages, back(2)], { controls })
    }
    await monitor.evaluate()
  }
  /** Adds a window for the monitor's customer between these minutes ago, created long before. */
  const announce = async (
    monitor: WatchedMonitor,
    fromMin: number,
    toMin: number,
    validUntilMin?: number,
  ) => {
    const schedule: Schedule = {
      kind: 'once',
      starts_ms: Date.now() - fromMin * minuteMs,
      ends_ms: Date.now() - toMin * minuteMs,
    }
    const id = newId()
    await insertMaintenanceWindow(monitor.sql, {
      id,
      customer_id: monitor.customerId,
      name: 'night',
      monitor_ids: null,
      schedule,
    })
    await own.admin`
      update maintenance_windows set valid_from = now() - interval '1 day',
        valid_until = ${validUntilMin === undefined ? null : Date.now() - validUntilMin * minuteMs}
        where id = ${id}`
  }
  const told = async (monitor: WatchedMonitor) => ({
    pages: await kinds(monitor),
    suppressed: (await monitor.events()).filter((type) => type === 'page_suppressed_by_maintenance').length,
  })

  test.each([
    ['entirely within it is not reported, even after the window', [180, 60], 0, 1],
    ['and outlasted it is reported', [180, 130], 1, 0],
    ['and began before it is reported', [130, 60], 1, 0],
  ] as const)('and was %s', async (_, [fromMin, toMin], notifications, suppressed) => {
    const monitor = await WatchedMonitor.create(own, { regions: ['eu', 'us'] })
    await announce(monitor, fromMin, toMin)
    await wasDown(monitor, 100)
    expect(await told(monitor)).toMatchObject({ pages: Array(notifications).fill('past 0'), suppressed })
  })

  test('and outlasted a weekly window sends a notification', async () => {
    const monitor = await WatchedMonitor.create(own, { regions: ['eu', 'us'] })
    const start_time = isoTime(Date.now() - 180 * minuteMs).slice(11, 16)
    const weekly = { days: [...weekdays], start_time, duration_s: 50 * 60, time_zone: 'UTC' }
    const names = { id: newId(), customer_id: monitor.customerId, name: 'patches', monitor_ids: null }
    await insertMaintenanceWindow(monitor.sql, { ...names, schedule: { kind: 'weekly', weekly } })
    await own.admin`update maintenance_windows set valid_from = now() - interval '1 day'
      where id = ${names.id}`
    await wasDown(monitor, 100)
    expect(await told(monitor)).toMatchObject({ pages: ['past 0'], suppressed: 0 })
  })

  test('and was in a window that has since been deleted sends no notification', async () => {
    const monitor = await WatchedMonitor.create(own, { regions: ['eu', 'us'] })
    await announce(monitor, 180, -60, 30)
    await wasDown(monitor, 100)
    expect(await told(monitor)).toMatchObject({ pages: [], suppressed: 1 })
  })

  test('during maintenance sends its notification when the maintenance ends', async () => {
    const { monitor, end } = await inMaintenance({ regions: ['eu', 'us'] })
    await wasDown(monitor, 100)
    expect(await told(monitor)).toEqual({ pages: [], suppressed: 1 })
    await end()
    expect(await told(monitor)).toEqual({ pages: ['past 0'], suppressed: 1 })
  })

  test.each([
    ['deleted', null, ['past 0']],
    ['ended', -1000, ['past 0']],
    ['shortened', 0.5 * hourMs, []],
    ['prolonged', 3 * hourMs, []],
  ])(
    'during maintenance whose window is then %s sends its notification at the new end',
    async (_, endsInMs, atOnce) => {
      const { monitor, change, remove, end } = await inMaintenance({ regions: ['eu', 'us'] })
      await wasDown(monitor, 100)
      await (endsInMs === null ? remove() : change(endsInMs))
      expect(await kinds(monitor)).toEqual(atOnce)
      await end()
      expect(await kinds(monitor)).toEqual(['past 0'])
    },
  )

  test('keeps its gateway retry delay when a window is changed', async () => {
    const { monitor, remove } = await inMaintenance({ regions: ['eu', 'us'] }, { beginsInMs: hourMs / 2 })
    await wasDown(monitor, 100)
    await own.admin`update pages set attempts = 3, due_at = now() + interval '1 minute'
      where kind = 'past' and state = 'pending'`
    const [before] = await monitor.pages()
    await remove()
    await reviewAlerts(monitor.context)
    expect(await monitor.pages()).toMatchObject([{ state: 'pending', due_at: before?.due_at }])
  })

  test('does not count towards flapping if maintenance suppresses it: the third outage is notified', async () => {
    const monitor = await WatchedMonitor.create(own, { regions: ['eu', 'us'] })
    await announce(monitor, 400, 160)
    await wasDown(monitor, 330, 250, 100)
    expect(await told(monitor)).toMatchObject({ pages: ['past 0'], suppressed: 2 })
  })
})

describe('the end of an outage', () => {
  test('is between the last failing test and the first pass after it', async () => {
    const monitor = await WatchedMonitor.create(own)
    await monitor.goDown()
    // First one region passes and fails again, and then both pass.
    await monitor.report('eu', [
      { outcome: 'ok', agoS: -60, tookS: 0, cause: 'open' },
      { outcome: 'timeout', agoS: -120, tookS: 0, cause: 'open' },
    ])
    await monitor.evaluate()
    const told = { tookS: 0, cause: 'open' } as const
    for (const region of ['eu', 'us', 'ap'])
      await monitor.report(region, [{ outcome: 'ok', agoS: region === 'us' ? -185 : -190, ...told }])
    await monitor.evaluate()
    const [incident] = await monitor.incidents()
    expect(incident).toMatchObject({ resolved_at: expect.any(Number) })
    expect(Number(incident?.last_fail_at)).toBeGreaterThanOrEqual(Number(incident?.opened_at))
    expect(Number(incident?.first_pass_at)).toBeGreaterThan(Number(incident?.last_fail_at))
  })

  test('resolved manually: the first passing test is unknown', async () => {
    const monitor = await WatchedMonitor.create(own)
    const id = await monitor.goDown()
    const incident = { customer_id: monitor.customerId, id, monitor_id: monitor.id }
    await inTransaction(monitor.context, (tx) => endIncidentByHand(tx, incident, 'resolved_by_hand'))
    const [ended] = await monitor.incidents()
    expect(ended).toMatchObject({ resolved_at: expect.any(Number), first_pass_at: null })
    expect(Number(ended?.last_fail_at)).toBeGreaterThanOrEqual(Number(ended?.since_at))
  })
})
