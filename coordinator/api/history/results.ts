import { Type } from 'typebox'
import { Result } from '../../contract/history/results.ts'
import { ById, field, listOf, pagingQuery, query, Time } from '../../contract/schemas.ts'
import type { Legs } from '../../core/history/legs.ts'
import { knownMonitor } from '../../manage/monitors/monitors.ts'
import { readTime } from '../../manage/read-time.ts'
import { listResults } from '../../store/history/results.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { limitOf, pageOf, readResultCursor, writeResultCursor } from '../cursor.ts'
import { showResult } from '../views.ts'
import { loadLegs } from './monitor-legs.ts'

const ResultQuery = query({
  ...pagingQuery,
  since: Type.Optional(field(Time, 'Return only tests that started at or after this time')),
})

export function registerResults(app: ApiServer, context: ApiContext): void {
  app.get(
    '/monitors/:id/results',
    {
      config: { needs: 'read' },
      schema: {
        tags: ['monitors'],
        operationId: 'listMonitorResults',
        summary: 'List the test results of a monitor',
        description: 'Sorted by start time, newest first.',
        params: ById,
        querystring: ResultQuery,
        response: { 200: listOf(Result) },
      },
    },
    async (request) => {
      const { since, cursor } = request.query
      const limit = limitOf(request.query)
      const whose = request.identity.customer_id
      const before = cursor === undefined ? undefined : readResultCursor(cursor)
      let legs: ReadonlyMap<string, Legs> = new Map()
      const rows = await read(context, whose, async (sql) => {
        const monitor = await knownMonitor(sql, whose, request.params.id)
        const found = await listResults(sql, monitor, {
          sinceMs: since === undefined ? undefined : readTime('since', since),
          before,
          limit,
        })
        // Attributing a delay to delivery or return needs a day of tests, so load them only for a late reply.
        if (found.some((row) => row.late_rtt_ms !== null)) legs = (await loadLegs(sql, monitor)).reading.legs
        return found
      })
      return pageOf(rows, limit, (row) => showResult(row, legs.get(row.id) ?? null), writeResultCursor)
    },
  )
}
