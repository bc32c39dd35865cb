/** Signing a browser in and out. It stands outside /v1, where every request needs a key. */

import type { FastifyReply, FastifyRequest } from 'fastify'
import { Type } from 'typebox'
import { channelsWithoutAccount } from '../../channels/live-settings.ts'
import { Session } from '../../contract/api-keys.ts'
import { field, query, Truth } from '../../contract/schemas.ts'
import { isConsole } from '../../core/sms/way.ts'
import { hashKey } from '../../manage/api-keys.ts'
import { deleteSession, insertSession } from '../../store/access/sessions.ts'
import { hasOtherChannels } from '../../store/alerts/sms-way.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { RateLimited } from '../problem.ts'
import { TokenBuckets } from '../rate-limit.ts'
import type { Identity } from './auth.ts'
import { readCookie, requireOwnOrigin, writeCookie } from './session-cookie.ts'

const shiftS = 12 * 3600
const keptS = 30 * 86_400
/** For each customer, and for each operator's key. Signing in uses the connections of the workers. */
const signInRate = { burst: 200, perSecond: 2 }

const NewSession = query({
  keep: Type.Optional(field(Truth, 'Stay signed in for 30 days instead of 12 hours', false)),
})

export function registerSession(app: ApiServer, context: ApiContext): void {
  const { authenticator, backing, database, keys, runtime, setup } = context
  const signIns = new TokenBuckets(signInRate)
  const schema = { tags: ['me'], response: { 200: Session } }
  // Whoever is signed in may have added a method just now. Anonymous requests get the cached value.
  const hasOthers = async (me: Identity | null) =>
    me === null
      ? (await backing()).has_other_channels
      : await hasOtherChannels(database.system, channelsWithoutAccount(context.settings))
  const show = async (me: Identity | null) => {
    const has_sms_gateway = !context.settings.gateways.every(isConsole)
    const phones_ring = has_sms_gateway || (await hasOthers(me))
    return { me, public_url: setup.publicUrl, phones_ring, has_sms_gateway }
  }

  const replace = async ({ headers }: FastifyRequest, reply: FastifyReply, token: string, lastsS: number) => {
    const before = readCookie(keys.rootKid, headers)
    if (before !== undefined) {
      await deleteSession(database.system, hashKey(before))
      authenticator.forgetSession(before)
    }
    reply.header('set-cookie', writeCookie(keys.rootKid, headers.origin ?? setup.publicUrl, token, lastsS))
  }

  app.get(
    '/session',
    { schema: { ...schema, summary: 'Show whether a browser is signed in' } },
    async ({ headers }) => show(await authenticator.identify(headers)),
  )

  app.post(
    '/session',
    {
      schema: {
        ...schema,
        summary: 'Sign a browser in',
        description: 'Send the API key in `Authorization`. The response sets a cookie to use in its place.',
        body: NewSession,
      },
    },
    async (request, reply) => {
      // By the key alone: a session cannot prolong itself.
      const me = await authenticator.authenticate({ authorization: request.headers.authorization })
      const allowed = signIns.take(me.customer_id ?? me.key_id, runtime.monotonicMs())
      if (!allowed.taken) throw new RateLimited('Too many sign-ins', allowed.retryAfterS)
      const token = Buffer.from(runtime.randomBytes(32)).toString('base64url')
      const lastsS = request.body.keep ? keptS : shiftS
      await insertSession(database.system, hashKey(token), me.key_id, lastsS)
      await replace(request, reply, token, lastsS)
      return show(me)
    },
  )

  app.delete('/session', { schema: { ...schema, summary: 'Sign a browser out' } }, async (request, reply) => {
    requireOwnOrigin(request.headers, setup.publicUrl)
    await replace(request, reply, '', 0)
    return show(null)
  })
}
