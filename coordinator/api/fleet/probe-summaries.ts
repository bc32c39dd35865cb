import { isoTime } from '../../../common/durations.ts'
import { FailingMonitor, HourlyProbeSummary, ProbeSummary } from '../../contract/fleet/probe-summaries.ts'
import { ById, ListQuery, listOf } from '../../contract/schemas.ts'
import { found } from '../../manage/errors.ts'
import { listFailingMonitors } from '../../store/fleet/failing-monitors.ts'
import { readHourFigures } from '../../store/fleet/probe-figures.ts'
import { findSummaryRow, listSummaryRows } from '../../store/fleet/probe-summaries.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { pageOf, pagingOf } from '../cursor.ts'
import { readSummaryView } from './probe-summary-view.ts'

const tags = ['probes']
const config = { needs: 'operator' } as const

export function registerProbeSummaries(app: ApiServer, context: ApiContext): void {
  const list = {
    tags,
    operationId: 'listProbeSummaries',
    summary: 'List the probes with their health, location and tests',
    querystring: ListQuery,
    response: { 200: listOf(ProbeSummary) },
  }
  app.get('/probe-summaries', { config, schema: list }, ({ query }) =>
    read(context, null, async (sql) => {
      const paging = pagingOf(query)
      const rows = await listSummaryRows(sql, paging)
      return pageOf(rows, paging.limit, await readSummaryView(context, sql, rows))
    }),
  )

  const one = {
    tags,
    operationId: 'getProbeSummary',
    summary: "Show a probe's health, location and tests by the hour",
    params: ById,
    response: { 200: HourlyProbeSummary },
  }
  app.get('/probes/:id/summary', { config, schema: one }, ({ params }) =>
    read(context, null, async (sql) => {
      const row = found(await findSummaryRow(sql, params.id), 'probe')
      const [show, hours] = await Promise.all([
        readSummaryView(context, sql, [row]),
        readHourFigures(sql, row.id),
      ])
      return {
        ...show(row),
        hours: hours.map(({ start_ms, ...figures }) => ({ start_at: isoTime(start_ms), ...figures })),
      }
    }),
  )

  const failing = {
    tags,
    operationId: 'listFailingMonitorsOfProbe',
    summary: 'List the monitors that fail only from a probe',
    description:
      'Another probe has passed them since they began to fail, and they fail in no other region. ' +
      "The list is as of `counted_at` in the probe's summary.",
    params: ById,
    querystring: ListQuery,
    response: { 200: listOf(FailingMonitor) },
  }
  app.get('/probes/:id/failing-monitors', { config, schema: failing }, ({ params, query }) =>
    read(context, null, async (sql) => {
      const paging = pagingOf(query)
      const { id } = found(await findSummaryRow(sql, params.id), 'probe')
      const rows = await listFailingMonitors(sql, id, paging)
      return pageOf(rows, paging.limit, ({ failed_ms, ...row }) => ({
        ...row,
        failed_at: isoTime(failed_ms),
      }))
    }),
  )
}
