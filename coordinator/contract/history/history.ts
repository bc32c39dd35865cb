import { type Static, Type } from 'typebox'
import { gapReasons } from '../../core/history/gaps.ts'
import { nameSchemas } from '../names.ts'
import { at, field, Int, Num, oneOf, orNull, Region, Text, Time } from '../schemas.ts'

const Share = orNull(Num)

export const MailLoss = Type.Object({
  lost_messages: field(
    Int,
    'Test messages that were accepted and never arrived, outside incidents and maintenance',
    3,
  ),
  loss_rate: field(
    Share,
    'Their share (0 to 1) of the lost and the passed tests; null for service checks or without data',
    0.000463,
  ),
  lost_by_mx: Type.Array(
    Type.Object({
      mx: field(orNull(Text), 'The host that accepted them; null behind a relay', 'mx2.acme.example'),
      lost_messages: field(Int, 'How many it lost', 3),
    }),
    { description: 'The hosts that lost messages, worst first' },
  ),
})
export type MailLoss = Static<typeof MailLoss>

export const Availability = Type.Object({
  from: field(Time, 'The start of the period', '2026-11-01T00:00:00.000Z'),
  to: field(Time, 'The end of the period, never later than now', '2026-12-01T00:00:00.000Z'),
  availability_min: field(
    Share,
    'The lower bound of uptime, as a fraction (0 to 1) of the observed time; null if no time was observed',
    0.998713,
  ),
  availability_max: field(Share, 'The upper bound of uptime; null if no time was observed', 0.999291),
  outages: field(Int, 'The number of outages that overlap the observed time, confirmed or not', 1),
  brief_failures: field(Int, 'How often every test failed, but too briefly for an incident', 2),
  brief_s: field(Num, 'The part of `down_max_s` that these failures make', 240),
  observed_s: field(Num, 'The observed time: the period minus the five excluded times below', 2_588_400),
  pending_s: field(Num, 'Excluded: time before the first passed test, also after a change of target', 0),
  maintenance_s: field(Num, 'Excluded: time in maintenance windows', 3600),
  paused_s: field(Num, 'Excluded: time in which the monitor was paused', 0),
  unobserved_s: field(Num, 'Excluded: time without usable test results, as when all probes were off', 0),
  unconfirmed_s: field(Num, 'Excluded: time with too few healthy probes to determine the status', 0),
  unconfirmed_failing_s: field(
    Num,
    'The part of `down_max_s` in which every usable test failed, but no quorum confirmed an outage',
    240,
  ),
  down_min_s: field(
    Num,
    'The minimum downtime: from the first failed test of each confirmed outage to the last',
    1834,
  ),
  down_max_s: field(
    Num,
    'The maximum downtime: from the last passed test before each outage until mail moved again',
    3332,
  ),
  ...MailLoss.properties,
})

const percentile = (percent: number, example: number) =>
  field(orNull(Num), `The ${percent}th percentile duration of passed tests; null if none passed`, example)
const figures = {
  tests: field(Int, 'The number of tests started', 9),
  failed: field(Int, 'How many of them failed, not counting `blocked`, `not_run` and trials', 3),
  p50_ms: percentile(50, 4095),
  p95_ms: percentile(95, 5791.6),
  p99_ms: percentile(99, 5791.6),
}
const from = field(Time, 'The start time', at('15:00:00.000'))
const to = field(Time, 'The end time', at('16:00:00.000'))
const reason = field(oneOf(...gapReasons), 'The reason. `no_tests`: no probe reported a result', 'down')

export const History = Type.Object({
  from: field(from, 'The start of the first time step'),
  to: field(to, 'The end of the last time step, never later than now'),
  step_s: field(Int, 'The length of a time step: one minute to one week, aligned to UTC', 3600),
  ...figures,
  regions: Type.Array(Type.Object({ region: Region, ...figures }), { description: 'Totals per region' }),
  steps: Type.Array(Type.Object({ from, ...figures }), {
    description: 'Totals for each time step that has tests, oldest first',
  }),
  gaps: Type.Array(Type.Object({ from, to, reason }), {
    description: 'The periods in which the monitor was down, unconfirmed or not observed, oldest first',
  }),
  untested: Type.Array(Type.Object({ from, to }), {
    description: 'The periods in which tests were due but none ran, regardless of `gaps`, oldest first',
  }),
})

nameSchemas({ MailLoss, Uptime: Availability, MonitorHistory: History })
