import { Type } from 'typebox'
import { TestUnderWay } from '../../contract/history/results.ts'
import { nameSchemas } from '../../contract/names.ts'
import { ById } from '../../contract/schemas.ts'
import { found } from '../../manage/errors.ts'
import { readJobProgress } from '../../store/monitors/job-progress.ts'
import { findBareMonitor } from '../../store/monitors/monitor-rows.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'

const Progress = Type.Object({
  tests: Type.Array(TestUnderWay, { description: 'The latest running test of each location' }),
})
nameSchemas({ TestProgress: Progress })

export function registerJobProgress(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['monitors'],
    operationId: 'getTestProgress',
    summary: 'Show the progress of on-demand tests',
    description: "Includes a monitor's first tests. A test is listed from its fifth second until it ends.",
    params: ById,
    response: { 200: Progress },
  }
  app.get('/monitors/:id/progress', { config: { needs: 'read' }, schema }, async ({ identity, params }) => {
    const whose = identity.customer_id
    return read(context, whose, async (sql) => ({
      tests: await readJobProgress(sql, found(await findBareMonitor(sql, whose, params.id), 'monitor')),
    }))
  })
}
