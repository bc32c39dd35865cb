import { type Static, Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import {
  ById,
  field,
  Id,
  Int,
  MonitorId,
  Num,
  oneOf,
  orNull,
  ProbeId,
  pagingQuery,
  query,
  Text,
  Time,
  Truth,
} from '../../contract/schemas.ts'
import { errorAt, type Legs } from '../../core/legs.ts'
import { readTime } from '../../manage/read-time.ts'
import type { StampedTestRow } from '../../store/history/legs.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { knownMonitor } from '../monitors/monitors.ts'
import { at, isoOrNull } from '../views.ts'
import { loadLegs, type MonitorLegs } from './monitor-legs.ts'

const interval = (description: string, min: number, max: number) =>
  Type.Union(
    [
      Type.Object({ min: field(Num, 'At least, in ms', min), max: field(Num, 'At most, in ms', max) }),
      Type.Null(),
    ],
    { description: `${description}; null: it cannot be told` },
  )

const LegsOfTest = Type.Object({
  result_id: field(Id, 'The result', '01a208f8-6daf-7db6-8f4d-3e27dda1494c'),
  probe_id: ProbeId,
  region: field(Text, 'The region of the probe', 'us-east-1'),
  sent_at: field(Time, 'When the mail had left the probe', at('15:13:48.655')),
  outbound_ms: interval('How long the mail was on its way out', 1610.2, 2020.8),
  return_ms: interval('How long the mail was on its way back', 2189.9, 2600.5),
})

const LegsAnswer = Type.Object({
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

const LegsQuery = query({
  limit: pagingQuery.limit,
  since: Type.Optional(field(Time, 'Show only tests that started since then')),
})

export function registerLegs(app: ApiServer, context: ApiContext): void {
  app.get(
    '/monitors/:id/legs',
    {
      config: { needs: 'read' },
      schema: {
        tags: ['monitors'],
        summary: 'Show how long mails take there and back',
        description:
          'From the tests of the last 24 hours, as intervals: it depends on what is known of the mail ' +
          "server's clock.",
        params: ById,
        querystring: LegsQuery,
        response: { 200: LegsAnswer },
      },
    },
    async (request) => {
      const { since, limit = 50 } = request.query
      const whose = request.identity.customer_id
      const sinceMs = since === undefined ? 0 : readTime('since', since)
      return read(context, whose, async (sql) => {
        const monitor = await knownMonitor(sql, whose, request.params.id)
        const found = await loadLegs(sql, monitor)
        const shown = found.tests.filter((test) => test.started_at >= sinceMs).slice(0, limit)
        return showLegs(monitor.id, found, shown)
      })
    },
  )
}

function showLegs(
  monitor_id: string,
  { reading: { state, clock, assumed, notice, legs }, nowMs }: MonitorLegs,
  shown: StampedTestRow[],
): Static<typeof LegsAnswer> {
  return {
    monitor_id,
    state,
    offset_ms: clock === null ? null : tenths(clock.offset_ms),
    error_ms: clock === null ? null : tenths(errorAt(clock, nowMs)),
    error_assumed: assumed,
    since: isoOrNull(clock?.since_ms ?? null),
    step_ms: clock?.step_ms == null ? null : tenths(clock.step_ms),
    runs: clock?.run_ids.size ?? 0,
    notice,
    data: shown.map((test) => showTest(test, legs.get(test.id))),
  }
}

const showTest = (test: StampedTestRow, legs: Legs | undefined): Static<typeof LegsOfTest> => ({
  result_id: test.id,
  probe_id: test.probe_id,
  region: test.region,
  sent_at: isoTime(test.sent_at),
  outbound_ms: legs === undefined ? null : rounded(legs.outbound_ms),
  return_ms: legs === undefined ? null : rounded(legs.return_ms),
})

const rounded = ({ min, max }: { min: number; max: number }) => ({ min: tenths(min), max: tenths(max) })
const tenths = (ms: number): number => Math.round(ms * 10) / 10
