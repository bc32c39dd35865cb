/** Whether an outage would reach a phone. */
import { Readiness } from '../../contract/readiness.ts'
import { readReadiness } from '../../flow/fleet/readiness.ts'
import type { ApiContext, ApiServer } from '../context.ts'

export function registerReadiness(app: ApiServer, context: ApiContext): void {
  app.get(
    '/readiness',
    {
      config: { needs: 'operator' },
      schema: {
        tags: ['readiness'],
        summary: 'List problems that would prevent an alert',
        description: 'Returns the readiness checklist, with the steps to fix each problem.',
        response: { 200: Readiness },
      },
    },
    async () => readReadiness({ ...context, rootKey: context.keys.rootX }),
  )
}
