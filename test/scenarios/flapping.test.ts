/**
 * A flapping monitor sends at most three notifications an hour. The first alert is never held back, and the
 * final state is always reported. Short times fit a series into the hour: a test every 2 min, timeout 30 s,
 * re-test after 10 s, three locations.
 */
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Story } from '../support/evaluation-story.ts'

const min = 60
const rules = {
  period_s: 120,
  timeout_s: 30,
  slow_s: 10,
  retest_wait_s: 10,
  hard_confirm_s: 30,
  open_period_s: 60,
}

/** Mail is lost during these spans. */
const lostWithin = (spans: readonly (readonly [number, number])[]) => (_: string, at: number) =>
  spans.some(([from, to]) => at >= from && at < to) ? 'lost' : 'ok'

const minutes = (seconds: number[]): number[] => seconds.map((at) => Math.round(at / min))

describe('a flapping monitor', () => {
  test('reports down, up and down, then keeps the incident open until stable for half an hour', () => {
    const gone = [0, 1, 2, 3, 4].map((nth) => [(10 + 10 * nth) * min, (15 + 10 * nth) * min] as const)
    const story = new Story({ rules, mail: lostWithin(gone) }).until(180 * min)
    const told = minutes(story.notices)
    expect(told.slice(0, 3)).toEqual([11, 15, 21])
    // The last outage ends at 55 min. Tests pass from then on, and the hour before the recovery notification
    // has only one notification.
    expect(told).toHaveLength(4)
    expect(told[3]).toBeGreaterThanOrEqual(85)
    expect(told[3]).toBeLessThanOrEqual(88)
    expect(story.state).toMatchObject({ decision: 'up', incident: null })
  })

  test('has the reason flapping while it lasts', () => {
    const gone = [10, 20, 30].map((at) => [at * min, (at + 5) * min] as const)
    const story = new Story({ rules, mail: lostWithin(gone) }).until(40 * min)
    expect(story.state).toMatchObject({ decision: 'down', reason: 'flapping', incident: { flapping: true } })
  })

  test('with only two separate outages sends a recovery notification for each', () => {
    const story = new Story({
      rules,
      mail: lostWithin([
        [10 * min, 15 * min],
        [80 * min, 85 * min],
      ]),
    }).until(180 * min)
    expect(minutes(story.notices)).toEqual([11, 15, 81, 85])
  })

  test('sends no second alert for a long outage in the series, and recovers only after it ends', () => {
    const gone = [
      [10 * min, 15 * min],
      [20 * min, 25 * min],
      [30 * min, 35 * min],
      [50 * min, 200 * min],
    ] as const
    const story = new Story({ rules, mail: lostWithin(gone) }).until(190 * min)
    expect(minutes(story.notices)).toEqual([11, 15, 21])
    expect(story.state.incident).toMatchObject({ kind: 'down', well_since_ms: null })
    story.until(300 * min)
    expect(minutes(story.notices).at(-1)).toBeGreaterThanOrEqual(230)
  })

  test('in any pattern, sends at most three notifications an hour and reports a lasting state', () => {
    const lengths = fc.array(
      fc.tuple(fc.integer({ min: 30, max: 40 * min }), fc.integer({ min: 30, max: 40 * min })),
      {
        minLength: 1,
        maxLength: 12,
      },
    )
    fc.assert(
      fc.property(
        lengths,
        fc.boolean(),
        fc.constantFrom('seed', 'fast', 'hedged'),
        (list, endsLost, mode) => {
          let at = 10 * min
          const gone = list.map(([lost, well]) => {
            const from = at
            at += lost + well
            return [from, from + lost] as const
          })
          const spans = endsLost ? [...gone, [at, Number.POSITIVE_INFINITY] as const] : gone
          const story = new Story({ rules: { ...rules, mode }, mail: lostWithin(spans) }).until(
            at + 120 * min,
          )
          const told = story.notices
          for (const [index, last] of told.entries()) {
            const third = told[index - 3]
            if (third !== undefined) expect(last - third).toBeGreaterThanOrEqual(60 * min)
          }
          expect(story.state.incident === null).toBe(!endsLost)
        },
      ),
      { numRuns: 30 },
    )
  }, 60_000)
})
