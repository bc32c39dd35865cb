import { type Static, Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { ById, field, Int, Num, orNull, Time } from '../../contract/schemas.ts'
import { availability, type Availability as Found, type Period } from '../../core/availability.ts'
import { findBareMonitor } from '../../store/monitors/monitors.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { found } from '../problem.ts'
import { PeriodQuery, periodOf, readPast } from './past.ts'

const Share = orNull(Num)
const Availability = Type.Object({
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

export function registerAvailability(app: ApiServer, context: ApiContext): void {
  app.get(
    '/monitors/:id/availability',
    {
      config: { needs: 'read' },
      schema: {
        tags: ['monitors'],
        summary: 'Show how much of a period mail was available',
        description:
          'As an interval: tests are moments, and an outage began and ended at some time between two of ' +
          'them.',
        params: ById,
        querystring: PeriodQuery,
        response: { 200: Availability },
      },
    },
    async (request) => {
      const whose = request.identity.customer_id
      return read(context, whose, async (sql) => {
        const monitor = found(await findBareMonitor(sql, whose, request.params.id), 'monitor')
        const period = periodOf(request.query, monitor.now_ms)
        const { watched_since_ms, incidents, maintenance, pending_again, paused, untested } = await readPast(
          sql,
          monitor,
          period,
        )
        return show(
          period,
          availability(period, watched_since_ms, incidents, maintenance, pending_again, paused, untested),
        )
      })
    },
  )
}

const show = (period: Period, found: Found): Static<typeof Availability> => ({
  from: isoTime(period.start_ms),
  to: isoTime(period.end_ms),
  availability_min: found.min,
  availability_max: found.max,
  outages: found.outages,
  observed_s: found.observed_ms / 1000,
  pending_s: found.pending_ms / 1000,
  maintenance_s: found.maintenance_ms / 1000,
  paused_s: found.paused_ms / 1000,
  unobserved_s: found.unobserved_ms / 1000,
  unconfirmed_s: found.unconfirmed_ms / 1000,
  unconfirmed_failing_s: found.unconfirmed_failing_ms / 1000,
  down_min_s: found.down_min_ms / 1000,
  down_max_s: found.down_max_ms / 1000,
})
