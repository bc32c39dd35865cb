import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { ApiKey, ApiKeyChange, CreatedApiKey, NewApiKey } from '../../contract/access/api-keys.ts'
import { changeApiKey, createApiKey, ownerOfNewKey, removeApiKey } from '../../manage/access/api-keys.ts'
import { type ApiKeyRow, findApiKey, listApiKeys } from '../../store/access/api-keys.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { withEtag } from '../etag.ts'
import { resourceRoutes } from '../resource.ts'
import { isoOrNull } from '../views.ts'

const show = (row: ApiKeyRow): Static<typeof ApiKey> =>
  withEtag(ApiKeyChange, {
    ...row,
    created_at: isoTime(row.created_at),
    last_used_at: isoOrNull(row.last_used_at),
    revoked_at: isoOrNull(row.revoked_at),
  })

export function registerApiKeys(app: ApiServer, context: ApiContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'api-keys',
    name: 'API key',
    Shown: ApiKey,
    stored: { table: 'api_keys', find: findApiKey },
    view: () => show,
  })
  const after = (id: string) => context.authenticator.forget(id)
  routes.list({ summary: 'List API keys', needs: 'write' }, listApiKeys)
  routes.show({ summary: 'Show an API key', needs: 'write' }, findApiKey)
  const creation = {
    operationId: 'createApiKey',
    summary: 'Create an API key',
    description:
      'The key is shown only in this response. Only an operator may create one without a customer.',
    body: NewApiKey,
    response: { 201: CreatedApiKey },
  }
  routes.route<Static<typeof NewApiKey>>('POST', '', creation, async (request, reply) => {
    const whose = ownerOfNewKey(request.identity, request.body)
    return change(context, { request, reply: reply.code(201), whose, secret: 'key' }, async (tx) => {
      const { row, key } = await createApiKey(tx, request.identity, request.body)
      return { ...show(row), key }
    })
  })
  routes.change({ summary: 'Rename an API key', body: ApiKeyChange, after }, changeApiKey)
  const description =
    'The key and its sessions stop working at once at this coordinator, and within 5 s at others.'
  routes.remove({ summary: 'Revoke an API key', description, after }, removeApiKey)
}
