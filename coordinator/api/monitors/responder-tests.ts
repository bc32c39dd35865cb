/** The responder's installer asks for the test that it waits for, with a token instead of a key. */
import { Type } from 'typebox'
import { isSameSecret } from '../../channels/http/callback.ts'
import { field, Text } from '../../contract/schemas.ts'
import { systemActor } from '../../manage/actor.ts'
import { found } from '../../manage/errors.ts'
import { knownMonitor, requireUnpaused, testMonitor } from '../../manage/monitors/monitors.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { RateLimited } from '../problem.ts'
import { TokenBuckets } from '../rate-limit.ts'

/** The command stays in shell histories and tickets, so its token must be of little use. */
const rate = { burst: 3, perSecond: 1 / 3600 }
const installer = { ...systemActor, name: "The responder's installer" }

export const testTokenOf = ({ callbackUrls }: ApiContext, monitorId: string): string | undefined =>
  callbackUrls && `${monitorId}.${callbackUrls.testToken(monitorId)}`

const schema = {
  tags: ['responder'],
  operationId: 'requestResponderTest',
  summary: 'Ask for a test after installing the responder',
  description: 'The installer calls this. Three requests work at once, and then one an hour.',
  params: Type.Object({ token: field(Text, 'The value of `--request-test` in the command', 'ID.TOKEN') }),
  response: { 204: Type.Null() },
}

export function registerResponderTests(app: ApiServer, context: ApiContext): void {
  const buckets = new TokenBuckets(rate)
  app.post('/responder/tests/:token', { schema }, async ({ params: { token } }, reply) => {
    const [named = ''] = token.split('.')
    const expected = testTokenOf(context, named)
    const id = found(expected !== undefined && isSameSecret(token, expected) ? named : undefined, 'monitor')
    const allowed = buckets.take(id, context.runtime.monotonicMs())
    if (!allowed.taken)
      throw new RateLimited('This command has asked for several tests: try again later', allowed.retryAfterS)
    await context.database.system.begin(async (sql) => {
      const monitor = await knownMonitor(sql, null, id)
      requireUnpaused(monitor)
      await testMonitor({ ...context, sql }, installer, monitor)
    })
    return reply.code(204).send(null)
  })
}
