import { Me } from '../../contract/access/api-keys.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { suspensionOf } from './suspension.ts'

export function registerMe(app: ApiServer, context: ApiContext): void {
  app.get(
    '/me',
    {
      config: { needs: 'read' },
      schema: {
        tags: ['me'],
        operationId: 'getMe',
        summary: 'Show the scope of the current API key',
        response: { 200: Me },
      },
    },
    async ({ identity }) => ({
      scope: identity.scope,
      customer_id: identity.customer_id,
      suspension: await suspensionOf(context, identity),
      version: context.version,
      root_key: context.keys.rootX,
    }),
  )
}
