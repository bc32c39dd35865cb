/**
 * An outage that ended before it was reported, arriving in several batches. Each is ingested and evaluated on
 * a real database.
 */

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { TestResult } from '../../../common/wire/results.ts'
import { sendDue } from '../../support/alerting/phone-links.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

const minute = 60
const periodS = 20 * minute
const lostS = 10 * minute

/** A region's tests every 20 min over the last 7 h, one character per test: `x` was lost, `.` passed. */
const spooled = (monitor: WatchedMonitor, fates: string, phaseMin: number): TestResult[] =>
  [...fates].map((fate, nth) => {
    const agoS = 7 * 3600 - phaseMin * minute - nth * periodS
    return monitor.result(
      fate === 'x'
        ? { outcome: 'timeout', agoS, tookS: lostS, cause: 'open' }
        : { outcome: 'ok', agoS, cause: 'open' },
    )
  })

/**
 * Sends each result in its own batch, with the self-checks of its time. The regions take turns, and each
 * batch is evaluated.
 */
async function tellByTurns(
  monitor: WatchedMonitor,
  ...told: [region: string, results: TestResult[]][]
): Promise<void> {
  const longest = Math.max(...told.map(([, { length }]) => length))
  for (let nth = 0; nth < longest; nth += 1) {
    for (const [region, results] of told) {
      const result = results[nth]
      if (result === undefined) continue
      const agoS = (monitor.startMs - result.started_at) / 1000
      await monitor.report(region, [result], {
        controls: [agoS - 110, agoS - 560].map((ago) => monitor.selfCheck(ago)),
      })
      await monitor.evaluate()
    }
  }
}

/** Self-checks frequent enough that one falls within each test of the offline period. */
const controlsOf = (monitor: WatchedMonitor) =>
  Array.from({ length: 60 }, (_, nth) => monitor.selfCheck(7 * 3600 - nth * 420))

/** Simulates that no more results arrive within the wait for delayed results. */
async function waitForNoMore(monitor: WatchedMonitor): Promise<void> {
  await own.admin`
    update monitor_states
    set judge_at = now(), state = jsonb_set(state, '{late,seen_ms}', to_jsonb(${Date.now() - 700_000}::int8))
    where monitor_id = ${monitor.id} and state->'late' <> 'null'`
  await monitor.evaluate()
}

/** Minutes since the first test of the offline period, 7 h ago. */
const minuteOf = ({ startMs }: WatchedMonitor, atMs: unknown) => (Number(atMs) - startMs) / 60_000 + 7 * 60

const kinds = async (monitor: WatchedMonitor) => (await monitor.pages()).map(({ kind }) => kind)
const count = async (monitor: WatchedMonitor, type: string) =>
  (await monitor.events()).filter((event) => event === type).length

describe('a past outage, reported one result at a time while another region stayed connected', () => {
  test.each(['seed', 'fast', 'hedged'] as const)(
    'is one outage with one notification in mode %s',
    async (mode) => {
      const monitor = await WatchedMonitor.create(own, { settings: { mode } })
      // ap always passes but cannot outvote the others: two of three regions lose every message for five
      // hours.
      await monitor.report('ap', spooled(monitor, '.....................', 13))
      await monitor.evaluate()
      await tellByTurns(
        monitor,
        ['eu', spooled(monitor, 'xxxxxxxxxxxxxxx......', 0)],
        ['us', spooled(monitor, 'xxxxxxxxxxxxxxx......', 6)],
      )
      const notifications = await monitor.pages()
      expect(notifications).toMatchObject([
        { kind: 'past', text: expect.stringMatching(/^WAS DOWN .* Over after 5 h 1 min or longer, began /) },
      ])
      expect(await count(monitor, 'opened')).toBe(1)
      expect((await monitor.state()).state).toMatchObject({ decision: 'up', late: null })
      const [incident] = await own.admin`select quorum from incidents order by id desc limit 1`
      expect(incident?.quorum).toMatchObject({ failing: 2, locations: 3, needed: 2 })
    },
  )

  test('is one outage with one notification if the quorum is one', async () => {
    const monitor = await WatchedMonitor.create(own, {
      regions: ['eu', 'us'],
      settings: { quorum: 1, mode: 'fast' },
    })
    await monitor.report('us', spooled(monitor, '.....................', 13))
    await monitor.evaluate()
    await tellByTurns(monitor, ['eu', spooled(monitor, 'xxxxxxxxxxxxxxx......', 0)])
    expect(await kinds(monitor)).toEqual(['past'])
    expect(await count(monitor, 'opened')).toBe(1)
  })

  test('is two outages if one test passed in between', async () => {
    const monitor = await WatchedMonitor.create(own, { settings: { mode: 'fast' } })
    await monitor.report('ap', spooled(monitor, '.....................', 13))
    await monitor.evaluate()
    await tellByTurns(
      monitor,
      ['eu', spooled(monitor, 'xxxxx.xxxxxxxxx......', 0)],
      ['us', spooled(monitor, 'xxxxx.xxxxxxxxx......', 6)],
    )
    const times = (await monitor.incidents()).map(({ since_at, first_pass_at }) =>
      [since_at, first_pass_at].map((atMs) => Math.round(minuteOf(monitor, atMs))),
    )
    expect(times).toEqual([
      [0, 100],
      [120, 300],
    ])
  })

  test('that was many outages reports two at once, and the rest together', async () => {
    const monitor = await WatchedMonitor.create(own, {
      regions: ['eu', 'us'],
      settings: { quorum: 1, mode: 'fast' },
    })
    await monitor.report('us', spooled(monitor, '.....................', 13))
    await monitor.evaluate()
    // The link breaks again after each result.
    for (const result of spooled(monitor, 'x.x.x.x.x.x.x.x.x....', 0)) {
      await tellByTurns(monitor, ['eu', [result]])
      await waitForNoMore(monitor)
      await sendDue(monitor)
    }
    expect(await kinds(monitor)).toEqual(['past', 'past'])
    const told = await count(monitor, 'opened')
    expect(told).toBeGreaterThan(3)
    await monitor.passTime(15 * 60)
    await sendDue(monitor)
    expect(await kinds(monitor)).toEqual(Array(told).fill('past'))
    expect((await monitor.pages()).filter(({ merged_into }) => merged_into === null)).toHaveLength(3)
    expect(await count(monitor, 'resolved')).toBe(told)
  })
})

describe('several outages in one offline period', () => {
  test('are reported one by one, each as its own incident', async () => {
    const monitor = await WatchedMonitor.create(own, { regions: ['eu', 'us'] })
    for (const [region, phaseMin] of [
      ['eu', 0],
      ['us', 6],
    ] as const)
      await monitor.report(region, spooled(monitor, 'xxx.....xxx..........', phaseMin), {
        controls: controlsOf(monitor),
      })
    await monitor.evaluate()
    expect(await kinds(monitor)).toEqual(['past', 'past'])
    const times = (await monitor.incidents()).map(({ since_at, last_fail_at, first_pass_at }) =>
      [since_at, last_fail_at, first_pass_at].map((atMs) => Math.round(minuteOf(monitor, atMs))),
    )
    expect(times).toEqual([
      [0, 46, 60],
      [160, 206, 220],
    ])
    expect((await monitor.state()).state).toMatchObject({ decision: 'up', late: null })
  })

  test('are also reported alongside an ongoing outage, as updates', async () => {
    const monitor = await WatchedMonitor.create(own)
    const tell = async (region: string, fates: string, phaseMin: number) => {
      await monitor.report(region, spooled(monitor, fates, phaseMin), { controls: controlsOf(monitor) })
      await monitor.evaluate()
    }
    await tell('eu', 'xxx...........xxxxxxx', 0)
    await tell('us', 'xxx...xxx.....xxxxxxx', 6)
    // The ongoing outage is reported first, and the rest as an update.
    await sendDue(monitor)
    await monitor.passTime(120)
    await sendDue(monitor)
    expect(await kinds(monitor)).toEqual(['down', 'past'])
    await tell('ap', 'xxx...xxx.....xxxxxxx', 13)
    expect(await kinds(monitor)).toEqual(['down', 'past'])
    await monitor.passTime(300)
    await sendDue(monitor)
    expect(await kinds(monitor)).toEqual(['down', 'past', 'past'])
    const since = (await monitor.incidents()).map(({ since_at, resolved_at }) => [
      Math.round(minuteOf(monitor, since_at)),
      resolved_at === null,
    ])
    expect(since).toEqual([
      [0, false],
      [280, true],
      [126, false],
    ])
    expect((await monitor.state()).state).toMatchObject({ decision: 'down', late: null })
  })
})

describe('the incident of an outage that ended before it was reported', () => {
  test('ends at the time reported to the customer, even though one region keeps failing', async () => {
    const monitor = await WatchedMonitor.create(own)
    await monitor.report('eu', [{ outcome: 'ok', agoS: 8 * 3600, cause: 'open' }])
    await monitor.report('ap', spooled(monitor, 'xxxxxx...............', 13))
    await monitor.report('us', spooled(monitor, 'xxxxxx...............', 6), {
      controls: controlsOf(monitor),
    })
    await monitor.report('eu', spooled(monitor, 'xxxxxxxxxxxxxxxxxxxxx', 0), {
      controls: controlsOf(monitor),
    })
    await monitor.evaluate()
    const [past] = await monitor.incidents()
    expect(await kinds(monitor)).toEqual(['past'])
    expect(minuteOf(monitor, past?.since_at)).toBeCloseTo(0)
    expect(minuteOf(monitor, past?.last_fail_at)).toBeCloseTo(113)
    expect(minuteOf(monitor, past?.first_pass_at)).toBeCloseTo(126 + 4 / 60)
  })
})
