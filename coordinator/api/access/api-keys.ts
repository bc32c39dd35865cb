import { type Static, Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { ApiKey, ApiKeyChange, CreatedApiKey, NewApiKey } from '../../contract/api-keys.ts'
import { ById, listOf, OwnedListQuery } from '../../contract/schemas.ts'
import { fieldFault, found } from '../../manage/faults.ts'
import { requireCustomer } from '../../manage/known-customer.ts'
import {
  type ApiKeyRow,
  findApiKey,
  insertApiKey,
  listApiKeys,
  renameApiKey,
  revokeApiKey,
} from '../../store/access/api-keys.ts'
import { deleteSessionsOfKey } from '../../store/access/sessions.ts'
import { change } from '../change.ts'
import { type ApiContext, type ApiServer, customerOf, whoseList } from '../context.ts'
import { pageOf, pagingOf } from '../cursor.ts'
import { isoOrNull } from '../views.ts'
import { makeApiKey } from './auth.ts'

const show = (row: ApiKeyRow): Static<typeof ApiKey> => ({
  ...row,
  created_at: isoTime(row.created_at),
  last_used_at: isoOrNull(row.last_used_at),
  revoked_at: isoOrNull(row.revoked_at),
})

const schema = { tags: ['api-keys'] }

export function registerApiKeys(app: ApiServer, context: ApiContext): void {
  addReads(app, context)
  addCreation(app, context)
  addChanges(app, context)
}

function addReads(app: ApiServer, context: ApiContext): void {
  app.get(
    '/api-keys',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'List API keys',
        querystring: OwnedListQuery,
        response: { 200: listOf(ApiKey) },
      },
    },
    async (request) => {
      const paging = pagingOf(request.query)
      return pageOf(
        await listApiKeys(context.database.system, whoseList(request, request.query.customer_id), paging),
        paging.limit,
        show,
      )
    },
  )

  app.get(
    '/api-keys/:id',
    {
      config: { needs: 'write' },
      schema: { ...schema, summary: 'Show an API key', params: ById, response: { 200: ApiKey } },
    },
    async ({ identity, params }) =>
      show(found(await findApiKey(context.database.system, identity.customer_id, params.id), 'API key')),
  )
}

function addCreation(app: ApiServer, context: ApiContext): void {
  app.post(
    '/api-keys',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Create an API key',
        description: 'The answer shows the key, once. Only an operator may create one without a customer.',
        body: NewApiKey,
        response: { 201: CreatedApiKey },
      },
    },
    async (request, reply) => {
      const { scope, name = null, customer_id: named } = request.body
      const seesAll = scope === 'operator' || (scope === 'read' && named === null)
      if (seesAll) refuseOperatorKey(request.identity.scope, named ?? undefined)
      const customer_id = seesAll ? null : customerOf(request, named ?? undefined)
      return change(
        context,
        { request, reply: reply.code(201), action: 'api_key.create', whose: customer_id },
        async (sql) => {
          if (customer_id !== null) await requireCustomer(sql, customer_id)
          const { id, key, secret_hash } = makeApiKey(context.runtime)
          const row = show(await insertApiKey(sql, { id, customer_id, scope, name, secret_hash }))
          return {
            body: { ...row, key: key as string | null },
            repeatable: { ...row, key: null },
            object: `api_key ${id}`,
            customer_id,
            detail: { scope, name },
          }
        },
      )
    },
  )
}

function addChanges(app: ApiServer, context: ApiContext): void {
  app.patch(
    '/api-keys/:id',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Rename an API key',
        params: ById,
        body: ApiKeyChange,
        response: { 200: ApiKey },
      },
    },
    async (request, reply) => {
      const { id } = request.params
      const whose = request.identity.customer_id
      const renamed = await change(
        context,
        { request, reply, action: 'api_key.change', whose },
        async (sql) => {
          const row = { ...found(await findApiKey(sql, whose, id), 'API key'), ...request.body }
          await renameApiKey(sql, id, row.name)
          return {
            body: show(row),
            object: `api_key ${id}`,
            customer_id: row.customer_id,
            detail: request.body,
          }
        },
      )
      context.authenticator.forget(id)
      return renamed
    },
  )

  app.delete(
    '/api-keys/:id',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Revoke an API key',
        description:
          'It ends with its sessions: at once at this coordinator, and within 5 seconds at the others.',
        params: ById,
        response: { 204: Type.Null() },
      },
    },
    async (request, reply) => {
      const { id } = request.params
      const whose = request.identity.customer_id
      await change(context, { request, reply, action: 'api_key.revoke', whose }, async (sql) => {
        const { customer_id } = found(await revokeApiKey(sql, whose, id), 'API key')
        await deleteSessionsOfKey(sql, id)
        return { body: null, object: `api_key ${id}`, customer_id }
      })
      context.authenticator.forget(id)
      return reply.code(204).send(null)
    },
  )
}

function refuseOperatorKey(scope: string, customerId: string | undefined): void {
  if (scope !== 'operator')
    throw new MailscoutError('FORBIDDEN', "Only an operator may make an operator's key", { field: 'scope' })
  if (customerId !== undefined)
    throw fieldFault(
      'customer_id',
      "cannot be given with scope operator: an operator's key belongs to no customer",
    )
}
