import { Type } from 'typebox'
import { dayMs, hourMs, isoTime, minuteMs } from '../../../common/durations.ts'
import { History } from '../../contract/history/history.ts'
import { ById, field, query, Truth } from '../../contract/schemas.ts'
import { gapsOf } from '../../core/history/gaps.ts'
import { keptMs, periodMs } from '../../core/history/history.ts'
import { figuresOf } from '../../core/history/percentiles.ts'
import type { Span } from '../../core/time/spans.ts'
import { found } from '../../manage/errors.ts'
import type { Sql } from '../../store/db/connection.ts'
import { findProbes } from '../../store/fleet/probes.ts'
import { readHistograms, samplesOf, type Tested } from '../../store/history/histograms.ts'
import { findBareMonitor } from '../../store/monitors/monitor-rows.ts'
import { type ApiContext, type ApiServer, readHistory } from '../context.ts'
import { PeriodQuery, periodOf, readPast } from './past.ts'

const HistoryQuery = query({
  ...PeriodQuery.properties,
  daily: Type.Optional(field(Truth, 'Use one-day steps. Default: the shortest that gives at most 200 steps')),
  weekly: Type.Optional(
    field(Truth, 'Use seven-day steps, which start on Thursday. This is the fastest for a year'),
  ),
})

const stepsMax = 200
/** Step sizes, smallest first, each with the guaranteed retention of the data that it is computed from. */
const steps = [
  ...[1, 5, 15].map((minutes) => ({ ms: minutes * minuteMs, keptMs: 7 * dayMs })),
  ...[1, 6].map((hours) => ({ ms: hours * hourMs, keptMs: keptMs.hour })),
]
const stepFor = ({ start_ms, end_ms }: Span, nowMs: number): number =>
  steps.find((step) => end_ms - start_ms <= step.ms * stepsMax && nowMs - start_ms < step.keptMs)?.ms ?? dayMs

export function registerHistory(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['monitors'],
    operationId: 'getMonitorHistory',
    summary: 'Show the latency and status history of a monitor',
    description: 'Covers up to 366 days within the last three years. Percentiles are accurate to 4.5%.',
    params: ById,
    querystring: HistoryQuery,
    response: { 200: History },
  }
  app.get('/monitors/:id/history', { config: { needs: 'read' }, schema }, async (request) => {
    const whose = request.identity.customer_id
    return readHistory(context, whose, async (sql) => {
      const monitor = found(await findBareMonitor(sql, whose, request.params.id), 'monitor')
      const asked = periodOf(request.query, monitor.now_ms)
      const { daily, weekly } = request.query
      const stepMs = weekly ? periodMs.week : daily ? dayMs : stepFor(asked, monitor.now_ms)
      const startOf = ({ start_ms }: { start_ms: number }) => start_ms - (start_ms % stepMs)
      const whole = { start_ms: startOf(asked), end_ms: Math.ceil(asked.end_ms / stepMs) * stepMs }
      const period = { ...whole, end_ms: Math.min(whole.end_ms, monitor.now_ms) }
      const rows = await readHistograms(sql, monitor, whole, stepMs)
      const byStep = [...Map.groupBy(rows, startOf)].sort(([a], [b]) => a - b)
      const tested = byStep.map(([start_ms]) => ({ start_ms, end_ms: start_ms + stepMs }))
      const past = await readPast(sql, monitor, period)
      const gaps = gapsOf(period, monitor, past, tested)
      return {
        ...showSpan(period),
        step_s: stepMs / 1000,
        ...ofAll(rows),
        regions: await byRegion(sql, rows),
        steps: byStep.map(([startMs, its]) => ({ from: isoTime(startMs), ...ofAll(its) })),
        gaps: gaps.map((gap) => ({ ...showSpan(gap), reason: gap.reason })),
        untested: past.untested.map(showSpan),
      }
    })
  })
}

const showSpan = ({ start_ms, end_ms }: Span) => ({ from: isoTime(start_ms), to: isoTime(end_ms) })

const ofAll = (rows: readonly Tested[]) => figuresOf(samplesOf(rows))

async function byRegion(sql: Sql, rows: readonly Tested[]) {
  const byProbe = Map.groupBy(samplesOf(rows), ({ probe_id }) => probe_id)
  const probes = await findProbes(sql, [...byProbe.keys()])
  return [...Map.groupBy(probes, ({ region }) => region)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([region, its]) => ({
      region,
      ...figuresOf(its.flatMap(({ id }) => byProbe.get(id) ?? [])),
    }))
}
