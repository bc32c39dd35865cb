/** Delivery time and return time. */
import { Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { at, field, Id, Int, MonitorId, Num, oneOf, orNull, ProbeId, Text, Time, Truth } from '../schemas.ts'

const interval = (description: string, min: number, max: number) =>
  Type.Union(
    [
      Type.Object({ min: field(Num, 'Minimum, in ms', min), max: field(Num, 'Maximum, in ms', max) }),
      Type.Null(),
    ],
    { description: `${description}; null if it cannot be determined` },
  )

export const LegsOfTest = Type.Object({
  result_id: field(Id, 'The id of the test result', '01a208f8-6daf-7db6-8f4d-3e27dda1494c'),
  probe_id: ProbeId,
  region: field(Text, 'The region of the probe', 'us-east-1'),
  sent_at: field(Time, 'When the test message left the probe', at('15:13:48.655')),
  outbound_ms: interval('The delivery time, from the probe to the responder', 1610.2, 2020.8),
  return_ms: interval('The return time, from the responder to the probe', 2189.9, 2600.5),
})

export const LegsAnswer = Type.Object({
  monitor_id: MonitorId,
  state: field(
    oneOf('known', 'unknown', 'suppressed'),
    'Whether delivery and return time can be measured separately. `unknown`: not with the available data. ' +
      "`suppressed`: the probes' own clocks may be off by more than 1 second",
    'known',
  ),
  offset_ms: field(
    orNull(Num),
    "How far the mail server's clock is ahead of UTC, plus or minus `error_ms`; null if unknown. Assumes " +
      'that the clock drifts by at most 50 ppm and has had no undetected adjustment after `since`',
    12.4,
  ),
  error_ms: field(orNull(Num), 'The maximum error of `offset_ms`; null if unknown', 205.3),
  error_assumed: field(
    Truth,
    'True if no probe knew its own clock error. 100 ms is then assumed, and the bounds are not guaranteed',
    false,
  ),
  since: field(
    orNull(Time),
    'No clock adjustment has been detected since this time; null if unknown',
    '2026-11-22T15:53:51.002Z',
  ),
  step_ms: field(
    orNull(Num),
    'The minimum size of the clock adjustment just before `since` (positive is forward); null if there was ' +
      'none',
    null,
  ),
  runs: field(Int, 'The number of tests the estimate is based on', 214),
  notice: field(orNull(Text), 'A warning if the clock is definitely off by more than 30 seconds', null),
  data: Type.Array(LegsOfTest, { description: 'The latest tests' }),
})

nameSchemas({ TestLegs: LegsOfTest, MonitorLegs: LegsAnswer })
