import { AccessLimit, OperatorAccess } from '../../contract/access/operator-access.ts'
import { ById } from '../../contract/schemas.ts'
import { limitAccess, readOperatorAccess } from '../../manage/access/operator-access.ts'
import { change } from '../change.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'

const config = { needs: 'operator' } as const
const common = { tags: ['people'], response: { 200: OperatorAccess } }

export function registerOperatorAccess(app: ApiServer, context: ApiContext): void {
  const list = {
    ...common,
    operationId: 'getOperatorAccess',
    summary: 'Show who sees all customers',
    description: 'The users, invitations and API keys that also see each customer that is added.',
  }
  app.get('/operator-access', { config, schema: list }, ({ identity }) =>
    read(context, null, (sql) => readOperatorAccess(sql, identity)),
  )
  const limit = {
    ...common,
    operationId: 'limitOperatorAccess',
    summary: 'Limit a user, invitation or API key to one customer',
    description:
      'Scope `operator` becomes `customer`. Sessions end, but the key, password and second factor stay. ' +
      'This cannot be undone. Returns who is left.',
    params: ById,
    body: AccessLimit,
  }
  app.post('/operator-access/:id/limit', { config, schema: limit }, async (request, reply) => {
    const { identity, params, body } = request
    const left = await change(context, { request, reply }, async (tx) => {
      await limitAccess(tx, identity, { ...params, ...body })
      return await readOperatorAccess(tx.sql, identity)
    })
    context.authenticator.forget(params.id)
    return left
  })
}
