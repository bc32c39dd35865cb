import { hourMs, isoTime } from '../../../common/durations.ts'
import { QueueHistory, QueueHistoryQuery, queueStepS } from '../../contract/reporters/queue-history.ts'
import { ById } from '../../contract/schemas.ts'
import { found } from '../../manage/errors.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { readQueueSamples } from '../../store/reporters/queue-history.ts'
import { findReporter } from '../../store/reporters/reporters.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'

export function registerQueueHistory(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['reporters'],
    operationId: 'getQueueHistory',
    summary: "Get the history of a server's mail queue",
    params: ById,
    querystring: QueueHistoryQuery,
    response: { 200: QueueHistory },
  }
  app.get('/reporters/:id/history', { config: { needs: 'read' }, schema }, ({ identity, params, query }) =>
    read(context, identity.customer_id, async (sql) => {
      const { id } = found(await findReporter(sql, identity.customer_id, params.id), 'reporter')
      const nowMs = await databaseNowMs(sql)
      const fromMs = nowMs - (query.hours ?? 24) * hourMs
      const samples = await readQueueSamples(sql, id, fromMs)
      const steps = samples.map(({ at, ...figures }) => ({ ...figures, from: isoTime(at) }))
      return { from: isoTime(fromMs), to: isoTime(nowMs), step_s: queueStepS, steps }
    }),
  )
}
