/** Reports whether an outage would result in a delivered alert. */
import { Readiness } from '../../contract/operations/readiness.ts'
import { readOwnReadiness, smallReadiness } from '../../flow/operations/readiness.ts'
import type { ApiServer, RouteContext } from '../context.ts'

export function registerReadiness(app: ApiServer, context: RouteContext): void {
  app.get(
    '/readiness',
    {
      config: { needs: 'operator', heavy: true, smallIf: () => smallReadiness },
      schema: {
        tags: ['readiness'],
        operationId: 'getReadiness',
        summary: 'List problems that would prevent an alert',
        description: 'Returns the readiness checklist, with the steps to fix each problem.',
        response: { 200: Readiness },
      },
    },
    () => readOwnReadiness(context),
  )
}
