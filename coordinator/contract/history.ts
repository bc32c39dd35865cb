import { Type } from 'typebox'
import { gapReasons } from '../core/gaps.ts'
import { at, field, Int, Num, oneOf, orNull, Region, Time } from './schemas.ts'

const Share = orNull(Num)
export const Availability = Type.Object({
  from: field(Time, 'Where the period begins', '2026-11-01T00:00:00.000Z'),
  to: field(Time, 'Where it ends: now at the latest', '2026-12-01T00:00:00.000Z'),
  availability_min: field(
    Share,
    'The least possible share of the observed time in which mail worked, from 0 to 1; null: nothing was ' +
      'observed',
    0.998713,
  ),
  availability_max: field(Share, 'The largest possible share; null: nothing was observed', 0.999291),
  outages: field(Int, 'How many outages touch the observed time', 1),
  observed_s: field(Num, 'The observed time: the period without the next five', 2_588_400),
  pending_s: field(Num, 'Left out: before the first mail came back, also after a change of the target', 0),
  maintenance_s: field(Num, 'Left out: maintenance', 3600),
  paused_s: field(Num, 'Left out: the monitor was paused', 0),
  unobserved_s: field(Num, 'Left out: no probe has reported a test, as when all were switched off', 0),
  unconfirmed_s: field(Num, 'Left out: too few healthy probes could decide', 0),
  unconfirmed_failing_s: field(
    Num,
    'The part of `unconfirmed_s` in which every test failed. Do not take it for good time',
    0,
  ),
  down_min_s: field(Num, 'The least possible outage: from the first failing test to the last', 1834),
  down_max_s: field(
    Num,
    'The longest possible outage: from the last good test before it to the first good one after it',
    3332,
  ),
})

const percentile = (percent: number, example: number) =>
  field(orNull(Num), `${percent} % of the tests that passed took no longer; null: none passed`, example)
const figures = {
  tests: field(Int, 'How many tests began', 9),
  failed: field(Int, 'How many of them failed', 3),
  p50_ms: percentile(50, 4095),
  p95_ms: percentile(95, 5791.6),
  p99_ms: percentile(99, 5791.6),
}
const from = field(Time, 'Where it begins', at('15:00:00.000'))
const to = field(Time, 'Where it ends', at('16:00:00.000'))
const reason = field(oneOf(...gapReasons), 'Why. `no_tests`: no probe has reported any', 'down')

export const History = Type.Object({
  from: field(from, 'Where the first step begins'),
  to: field(to, 'Where the last step ends: now at the latest'),
  step_s: field(Int, 'How long a step is: from a minute to a day, by UTC', 3600),
  ...figures,
  regions: Type.Array(Type.Object({ region: Region, ...figures }), { description: 'The same by region' }),
  steps: Type.Array(Type.Object({ from, ...figures }), {
    description: 'The same for each step that has tests, oldest first',
  }),
  gaps: Type.Array(Type.Object({ from, to, reason }), {
    description: 'When the monitor was not simply up, oldest first',
  }),
  untested: Type.Array(Type.Object({ from, to }), {
    description: 'When a test was due and none ran, whatever the reason in `gaps`, oldest first',
  }),
})
