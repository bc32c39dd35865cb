import { type Static, Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { LegsAnswer, type LegsOfTest } from '../../contract/history/legs.ts'
import { ById, field, pagingQuery, query, Time } from '../../contract/schemas.ts'
import { errorAt, type Legs } from '../../core/history/legs.ts'
import { knownMonitor } from '../../manage/monitors/monitors.ts'
import { readTime } from '../../manage/read-time.ts'
import type { StampedTestRow } from '../../store/history/legs.ts'
import { type ApiContext, type ApiServer, readHistory } from '../context.ts'
import { isoOrNull } from '../views.ts'
import { loadLegs, type MonitorLegs } from './monitor-legs.ts'

const LegsQuery = query({
  limit: pagingQuery.limit,
  since: Type.Optional(field(Time, 'Return only tests that started at or after this time')),
})

export function registerLegs(app: ApiServer, context: ApiContext): void {
  app.get(
    '/monitors/:id/legs',
    {
      config: { needs: 'read' },
      schema: {
        tags: ['monitors'],
        operationId: 'getMonitorLegs',
        summary: 'Show delivery and return times',
        description:
          'Based on the tests of the last 24 hours. Times are given as ranges, because the offset of the ' +
          "mail server's clock can only be estimated.",
        params: ById,
        querystring: LegsQuery,
        response: { 200: LegsAnswer },
      },
    },
    async (request) => {
      const { since, limit = 50 } = request.query
      const whose = request.identity.customer_id
      const sinceMs = since === undefined ? 0 : readTime('since', since)
      return readHistory(context, whose, async (sql) => {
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
