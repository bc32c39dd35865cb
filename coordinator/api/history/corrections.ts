import { isoTime } from '../../../common/durations.ts'
import {
  Correction,
  CorrectionsQuery,
  LostMailPeriods,
  NewCorrection,
} from '../../contract/history/corrections.ts'
import { ById, listOf } from '../../contract/schemas.ts'
import { lossPeriods } from '../../core/loss/periods.ts'
import { found } from '../../manage/errors.ts'
import { correct, undoCorrection } from '../../manage/history/corrections.ts'
import {
  type CorrectionRow,
  findCorrection,
  listCorrections,
  readLostMail,
} from '../../store/history/corrections.ts'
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
      summary: 'Correct a past incident or a period of lost mail',
      description:
        'Uptime, reports and status pages follow. The incident and the results stay as they are. It ' +
        'replaces an earlier correction of the same incident or period.',
      body: NewCorrection,
    },
    correct,
  )
  routes.remove({ summary: 'Undo a correction' }, undoCorrection)

  const ofLostMail = {
    tags,
    operationId: 'listLostMailPeriods',
    summary: 'List the periods in which a monitor lost mail',
    description: `From the newest ${lostMessagesMax} lost messages that no correction covers.`,
    params: ById,
    querystring: PeriodQuery,
    response: { 200: LostMailPeriods },
  }
  app.get('/monitors/:id/lost-mail', { config: { needs: 'read' }, schema: ofLostMail }, (request) => {
    const whose = request.identity.customer_id
    return read(context, whose, async (sql) => {
      const monitor = found(await findBareMonitor(sql, whose, request.params.id), 'monitor')
      const sentMs = await readLostMail(
        sql,
        monitor,
        periodOf(request.query, monitor.now_ms),
        lostMessagesMax,
      )
      const data = lossPeriods(sentMs, monitor.period_s).map(({ start_ms, end_ms, lost_messages }) => ({
        from: isoTime(start_ms),
        to: isoTime(end_ms),
        lost_messages,
      }))
      return { data }
    })
  })
}
