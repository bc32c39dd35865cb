import { SignInRules, SignInRulesChange } from '../../contract/access/people.ts'
import { changeSignInRules } from '../../manage/access/people.ts'
import { readSignInRules } from '../../store/access/sign-in-rules.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'

export function registerSignInRules(app: ApiServer, context: ApiContext): void {
  const config = { needs: 'operator' } as const
  const schema = { tags: ['people'], response: { 200: SignInRules } }
  app.get(
    '/sign-in-rules',
    {
      config,
      schema: { ...schema, operationId: 'getSignInRules', summary: 'Show the rules for signing in' },
    },
    () => readSignInRules(context.database.system),
  )
  app.patch(
    '/sign-in-rules',
    {
      config,
      schema: {
        ...schema,
        operationId: 'updateSignInRules',
        summary: 'Change the rules for signing in',
        body: SignInRulesChange,
      },
    },
    async (request, reply) => {
      const rules = await change(context, { request, reply }, (tx) =>
        changeSignInRules(tx, request.identity, request.body),
      )
      context.authenticator.forgetAll()
      return rules
    },
  )
}
