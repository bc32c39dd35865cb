/** Delivery time and return time. */
import { Type } from 'typebox'
import { at, field, Id, Int, MonitorId, Num, oneOf, orNull, ProbeId, Text, Time, Truth } from './schemas.ts'

const interval = (description: string, min: number, max: number) =>
  Type.Union(
    [
      Type.Object({ min: field(Num, 'At least, in ms', min), max: field(Num, 'At most, in ms', max) }),
      Type.Null(),
    ],
    { description: `${description}; null: it cannot be told` },
  )

export const LegsOfTest = Type.Object({
  result_id: field(Id, 'The result', '01a208f8-6daf-7db6-8f4d-3e27dda1494c'),
  probe_id: ProbeId,
  region: field(Text, 'The region of the probe', 'us-east-1'),
  sent_at: field(Time, 'When the mail had left the probe', at('15:13:48.655')),
  outbound_ms: interval('How long the mail was on its way out', 1610.2, 2020.8),
  return_ms: interval('How long the mail was on its way back', 2189.9, 2600.5),
})

export const LegsAnswer = Type.Object({
  monitor_id: MonitorId,
  state: field(
    oneOf('known', 'unknown', 'suppressed'),
    "`unknown`: the two ways of an ordinary mail cannot be told apart. `suppressed`: the probes' own " +
      'clocks may be off by more than 1 second',
    'known',
  ),
  offset_ms: field(
    orNull(Num),
    "By how much the mail server's clock is ahead of UTC, give or take `error_ms`; null: not known. " +
      'This holds if nobody has set that clock unnoticed after `since`, and if it drifts by at most 50 ppm',
    12.4,
  ),
  error_ms: field(orNull(Num), 'By how much `offset_ms` may be wrong; null: not known', 205.3),
  error_assumed: field(
    Truth,
    'No probe knew the error of its own clock. 100 ms are assumed, and nothing is guaranteed',
    false,
  ),
  since: field(
    orNull(Time),
    'Since then no test shows that somebody set the clock; null: not known',
    '2026-11-22T15:53:51.002Z',
  ),
  step_ms: field(
    orNull(Num),
    'Just before `since` the clock was set by at least this, forward if positive; null: it was not set',
    null,
  ),
  runs: field(Int, 'How many tests this is worked out from', 214),
  notice: field(orNull(Text), 'A warning if the clock is surely off by more than 30 seconds', null),
  data: Type.Array(LegsOfTest, { description: 'The newest tests' }),
})
