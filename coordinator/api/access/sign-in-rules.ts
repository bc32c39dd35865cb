import { SignInRules, SignInRulesChange } from '../../contract/access/people.ts'
import { changeSignInRules } from '../../manage/access/people.ts'
import { readSignInRules } from '../../store/access/sign-in-rules.ts'
import type { Sql } from '../../store/db/connection.ts'
import { lockSingleRow } from '../../store/db/lock-row.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { requireMatch, withEtag } from '../etag.ts'

const show = async (sql: Sql) => withEtag(SignInRulesChange, await readSignInRules(sql))

export function registerSignInRules(app: ApiServer, context: ApiContext): void {
  const config = { needs: 'operator' } as const
  const schema = { tags: ['people'], response: { 200: SignInRules } }
  app.get(
    '/sign-in-rules',
    {
      config,
      schema: { ...schema, operationId: 'getSignInRules', summary: 'Show the rules for signing in' },
    },
    () => show(context.database.system),
  )
  app.patch(
    '/sign-in-rules',
    {
      config: { ...config, conditional: true },
      schema: {
        ...schema,
        operationId: 'updateSignInRules',
        summary: 'Change the rules for signing in',
        body: SignInRulesChange,
      },
    },
    async (request, reply) => {
      const rules = await change(context, { request, reply }, async (tx) => {
        await requireMatch(request, () => lockSingleRow(tx.sql, 'sign_in_rules').then(() => show(tx.sql)))
        return withEtag(SignInRulesChange, await changeSignInRules(tx, request.identity, request.body))
      })
      context.authenticator.forgetAll()
      return rules
    },
  )
}
