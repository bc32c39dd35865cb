import { Type } from 'typebox'
import { TestUnderWay } from '../../contract/results.ts'
import { ById } from '../../contract/schemas.ts'
import { found } from '../../manage/faults.ts'
import { readJobProgress } from '../../store/monitors/job-progress.ts'
import { findBareMonitor } from '../../store/monitors/monitors.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'

const Progress = Type.Object({
  tests: Type.Array(TestUnderWay, { description: 'The newest of each vantage' }),
})

export function registerJobProgress(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['monitors'],
    summary: 'Show how far tests on demand are',
    description: 'First tests too. They are listed from their fifth second until they have a result.',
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
