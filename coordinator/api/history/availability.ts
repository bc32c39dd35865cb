import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { Availability, type MailLoss } from '../../contract/history/history.ts'
import { ById } from '../../contract/schemas.ts'
import type { Availability as Found, Period } from '../../core/history/availability.ts'
import { uptimeIn } from '../../core/history/gaps.ts'
import { found } from '../../manage/errors.ts'
import { readLossRates } from '../../store/loss/rates.ts'
import { findBareMonitor } from '../../store/monitors/monitor-rows.ts'
import { type ApiContext, type ApiServer, readHistory } from '../context.ts'
import { PeriodQuery, periodOf, readPast } from './past.ts'

export function registerAvailability(app: ApiServer, context: ApiContext): void {
  app.get(
    '/monitors/:id/availability',
    {
      config: { needs: 'read' },
      schema: {
        tags: ['monitors'],
        operationId: 'getMonitorUptime',
        summary: 'Show the uptime of a monitor',
        description:
          'Uptime is given as a range, because an outage starts and ends at an unknown time between two ' +
          'tests.',
        params: ById,
        querystring: PeriodQuery,
        response: { 200: Availability },
      },
    },
    async (request) => {
      const whose = request.identity.customer_id
      return readHistory(context, whose, async (sql) => {
        const monitor = found(await findBareMonitor(sql, whose, request.params.id), 'monitor')
        const period = periodOf(request.query, monitor.now_ms)
        const uptime = uptimeIn(period, await readPast(sql, monitor, period))
        const lossOf = await readLossRates(sql, [monitor], period)
        return showAvailability(period, uptime, lossOf(monitor, uptime))
      })
    },
  )
}

export const showAvailability = (
  period: Period,
  found: Found,
  loss: MailLoss,
): Static<typeof Availability> => ({
  from: isoTime(period.start_ms),
  to: isoTime(period.end_ms),
  availability_min: found.min,
  availability_max: found.max,
  outages: found.outages,
  brief_failures: found.brief_failures,
  brief_s: found.brief_ms / 1000,
  observed_s: found.observed_ms / 1000,
  pending_s: found.pending_ms / 1000,
  maintenance_s: found.maintenance_ms / 1000,
  paused_s: found.paused_ms / 1000,
  unobserved_s: found.unobserved_ms / 1000,
  unconfirmed_s: found.unconfirmed_ms / 1000,
  unconfirmed_failing_s: found.unconfirmed_failing_ms / 1000,
  down_min_s: found.down_min_ms / 1000,
  down_max_s: found.down_max_ms / 1000,
  ...loss,
})
