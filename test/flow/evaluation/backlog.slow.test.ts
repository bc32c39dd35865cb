/** Probes report hundreds of results after the coordinator was offline. All of them are evaluated. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { resultsPerBatchMax } from '../../../common/limits.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'
import { firstInGate } from '../../support/thorough.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

const regions = ['eu', 'us', 'ap']
const settings = { period_s: 60, timeout_s: 30, slow_s: 10, open_period_s: 60 }

/**
 * One test a minute from each location for `minutes`, until now; those in the `outages` (from, to minute) are
 * rejected. Returns the incidents' first and last minutes.
 */
async function afterBacklog(
  minutes: number,
  outages: [number, number][],
  { evaluateEachBatch = false, wasStalled = false } = {},
): Promise<number[][]> {
  const monitor = await WatchedMonitor.create(own, { settings })
  const resultsOf = (phaseS: number) =>
    Array.from({ length: minutes }, (_, minute) => {
      const outcome = outages.some(([from, to]) => minute >= from && minute < to) ? 'refused' : 'ok'
      return monitor.result({ outcome, agoS: (minutes - minute) * 60 - phaseS, tookS: 1, cause: 'open' })
    })
  const spools = regions.map((region, index) => ({ region, results: resultsOf(index * 20) }))
  for (let sent = 0; sent < minutes; sent += resultsPerBatchMax) {
    for (const { region, results } of spools) {
      await monitor.report(region, results.slice(sent, sent + resultsPerBatchMax), { controls: [] })
      if (evaluateEachBatch) await monitor.evaluate()
    }
  }
  if (wasStalled)
    await own.admin`
      update monitor_states set late_since = null, judge_at = ${monitor.startMs - minutes * 60_000}
      where monitor_id = ${monitor.id}`
  await monitor.evaluate()
  const minuteOf = (atMs: unknown) => Math.floor((Number(atMs) - monitor.startMs) / 60_000 + minutes)
  expect((await monitor.state()).decision).toBe('up')
  return (await monitor.incidents()).map(({ since_at, first_pass_at }) =>
    [since_at, first_pass_at].map(minuteOf),
  )
}

test('an outage more than 60 tests ago is an incident', async () => {
  expect(await afterBacklog(150, [[10, 41]])).toEqual([[10, 41]])
})

test.each(firstInGate(1, [false, true]))(
  'each outage in a two-day backlog is an incident (evaluated batch by batch: %s)',
  async (evaluateEachBatch) => {
    const outages: [number, number][] = [
      [10, 20],
      [300, 1500],
      [2000, 2005],
    ]
    expect(await afterBacklog(2880, outages, { evaluateEachBatch })).toEqual(outages)
  },
)

test('brief rejections are not an incident', async () => {
  expect(await afterBacklog(150, [[10, 12]])).toEqual([])
})

test('results that arrived in time are also all evaluated after the evaluation was stalled', async () => {
  expect(await afterBacklog(150, [[10, 41]], { wasStalled: true })).toEqual([[10, 41]])
})
