import { Type } from 'typebox'
import { CustomerId, field, orNull, Text } from '../../contract/schemas.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { Scope } from './api-keys.ts'

const Me = Type.Object({
  scope: Scope,
  customer_id: field(orNull(CustomerId), "The customer whose key it is; null: it is an operator's"),
  version: field(Text, 'The version of this coordinator', '0.2.0'),
  root_key: field(
    Text,
    "The installation's public root key, which every responder is set up with",
    '11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo',
  ),
})

export function registerMe(app: ApiServer, context: ApiContext): void {
  app.get(
    '/me',
    {
      config: { needs: 'read' },
      schema: { tags: ['me'], summary: 'Show what this key may do', response: { 200: Me } },
    },
    async ({ identity }) => ({
      scope: identity.scope,
      customer_id: identity.customer_id,
      version: context.version,
      root_key: context.keys.rootX,
    }),
  )
}
