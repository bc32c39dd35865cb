import { isoTime } from '../../../common/durations.ts'
import {
  Correction,
  CorrectionsQuery,
  FailurePeriods,
  NewCorrection,
} from '../../contract/history/corrections.ts'
import { ById, listOf } from '../../contract/schemas.ts'
import { failurePeriods } from '../../core/history/failure-periods.ts'
import { found } from '../../manage/errors.ts'
import { correct, undoCorrection } from '../../manage/history/corrections.ts'
import {
  type CorrectionRow,
  findCorrection,
  listCorrections,
  readLostMail,
} from '../../store/history/corrections.ts'
import { readBriefFailures } from '../../store/history/past.ts'
import { findBareMonitor } from '../../store/monitors/monitor-rows.ts'
import { type ApiContext, type ApiServer, read, showList } from '../context.ts'
import { resourceRoutes } from '../resource.ts'
import { isoOrNull } from '../views.ts'
import { PeriodQuery, periodOf } from './past.ts'

const lostMessagesMax = 5_000

export const showCorrection = ({ starts_at, ends_at, is_outage, ...row }: CorrectionRow): Correction => ({
  ...row,
  from: isoOrNull(starts_at),
  to: isoOrNull(ends_at),
  counts_as: is_outage ? 'outage' : 'none',
  created_at: isoTime(row.created_at),
})

export function registerCorrections(app: ApiServer, context: ApiContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'corrections',
    name: 'correction',
    Shown: Correction,
    ofOperator: true,
    view: () => showCorrection,
  })
  const tags = ['corrections']
  const ofList = {
    tags,
    operationId: 'listCorrections',
    summary: 'List corrections',
    querystring: CorrectionsQuery,
    response: { 200: listOf(Correction) },
  }
  // An operator who filters by customer still sees the names.
  app.get('/corrections', { config: { needs: 'read' }, schema: ofList }, (request) => {
    const isOperator = request.identity.customer_id === null
    return showList(
      context,
      request,
      (sql, whose, paging) => listCorrections(sql, whose, isOperator, request.query, paging),
      showCorrection,
    )
  })
  routes.show({ summary: 'Show a correction' }, findCorrection)
  routes.create(
    {
      summary: 'Correct a past incident, lost mail or brief failures',
      description:
        'Uptime, reports and status pages follow. The incident and the results stay as they are. It ' +
        'replaces an earlier correction of the same incident or period.',
      body: NewCorrection,
    },
    correct,
  )
  routes.remove({ summary: 'Undo a correction' }, undoCorrection)

  const ofPeriods = {
    tags,
    operationId: 'listFailurePeriods',
    summary: 'List the lost mail and the brief failures of a monitor',
    description: `Those that no incident or correction covers, with up to ${lostMessagesMax} lost messages.`,
    params: ById,
    querystring: PeriodQuery,
    response: { 200: FailurePeriods },
  }
  app.get('/monitors/:id/failure-periods', { config: { needs: 'read' }, schema: ofPeriods }, (request) => {
    const whose = request.identity.customer_id
    return read(context, whose, async (sql) => {
      const monitor = found(await findBareMonitor(sql, whose, request.params.id), 'monitor')
      const period = periodOf(request.query, monitor.now_ms)
      const lostMs = await readLostMail(sql, monitor, period, lostMessagesMax)
      const brief = await readBriefFailures(sql, monitor, period)
      const data = failurePeriods(lostMs, brief, monitor.period_s).map(({ start_ms, end_ms, ...counts }) => ({
        from: isoTime(start_ms),
        to: isoTime(Math.min(end_ms, monitor.now_ms)),
        ...counts,
      }))
      return { data }
    })
  })
}
