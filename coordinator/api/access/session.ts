/** Browser sign-in and sign-out. These routes are outside /v1, where every request needs a key. */

import type { FastifyReply, FastifyRequest } from 'fastify'
import { Type } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { channelsWithoutAccount } from '../../channels/live-settings.ts'
import { Session } from '../../contract/access/api-keys.ts'
import { field, query, Truth } from '../../contract/schemas.ts'
import { signInKeyId } from '../../core/operations/built-in.ts'
import { isConsole } from '../../core/sms/delivery.ts'
import { hashKey } from '../../manage/access/api-keys.ts'
import { findKeysInForce } from '../../store/access/api-keys.ts'
import { hasOneCustomer } from '../../store/access/customers.ts'
import { deleteSession, insertSession } from '../../store/access/sessions.ts'
import { takeSignInLink } from '../../store/access/sign-in-links.ts'
import { hasOtherChannels } from '../../store/alerts/sms-way.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { RateLimited } from '../problem.ts'
import { TokenBuckets } from '../rate-limit.ts'
import type { Identity } from './auth.ts'
import { readCookie, requireOwnOrigin, writeCookie } from './session-cookie.ts'

export const sessionS = 12 * 3600
const longSessionS = 30 * 86_400
/** Per customer, or per operator key. Limited because signing in uses the background workers' connections. */
const signInRate = { burst: 200, perSecond: 2 }

const NewSession = query({
  keep: Type.Optional(field(Truth, 'Stay signed in for 30 days instead of 12 hours', false)),
  link: Type.Optional(
    Type.String({
      maxLength: 100,
      expects: 'the token of a sign-in link',
      description: 'Instead of a key: the token of a link from `mailscout sign-in`',
      examples: ['9f2c41d07be85a36c1f04d92e7a8b503'],
    }),
  ),
})

/** Ends the browser's previous session and sets the cookie for the new one. */
export async function replaceSession(
  { authenticator, database, keys }: ApiContext,
  { headers }: FastifyRequest,
  reply: FastifyReply,
  { token, lastsS, origin }: { token: string; lastsS: number; origin: string },
): Promise<void> {
  const before = readCookie(keys.rootKid, headers)
  if (before !== undefined) {
    await deleteSession(database.system, hashKey(before))
    authenticator.forgetSession(before)
  }
  reply.header('set-cookie', writeCookie(keys.rootKid, origin, token, lastsS))
}

export function registerSession(app: ApiServer, context: ApiContext, single_sign_on: boolean): void {
  const { authenticator, backing, database, runtime, setup } = context
  const signIns = new TokenBuckets(signInRate)
  const schema = { tags: ['me'], response: { 200: Session } }
  // A signed-in user may have just added a contact method, so only anonymous requests get the cached value.
  const hasOthers = async (me: Identity | null) =>
    me === null
      ? (await backing()).has_other_channels
      : await hasOtherChannels(database.system, channelsWithoutAccount(context.settings))
  const show = async (me: Identity | null) => {
    const has_sms_gateway = !context.settings.gateways.every(isConsole)
    const phones_ring = has_sms_gateway || (await hasOthers(me))
    const first_run = me?.scope === 'operator' && setup.builtIn !== undefined && !context.settings.isConfirmed
    const has_one_customer = me?.customer_id === null && (await hasOneCustomer(database.system))
    return {
      me,
      public_url: setup.publicUrl,
      phones_ring,
      has_sms_gateway,
      first_run,
      has_one_customer,
      single_sign_on,
    }
  }

  const ofLink = async (token: string): Promise<Identity> => {
    const isTaken = await takeSignInLink(database.system, hashKey(token))
    const [key] = isTaken ? await findKeysInForce(database.system, [signInKeyId]) : []
    if (key === undefined)
      throw new MailscoutError(
        'UNAUTHENTICATED',
        'This sign-in link has been used or has expired. Run "mailscout sign-in" on the server for a new one',
      )
    return { key_id: key.id, scope: key.scope, customer_id: null, name: key.name ?? '', bySession: true }
  }

  const replace = (request: FastifyRequest, reply: FastifyReply, token: string, lastsS: number) =>
    replaceSession(context, request, reply, {
      token,
      lastsS,
      origin: request.headers.origin ?? setup.publicUrl,
    })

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
      // Ignore the cookie, so that a session cannot extend itself.
      const { link } = request.body
      const { authorization } = request.headers
      const me = await (link === undefined ? authenticator.authenticate({ authorization }) : ofLink(link))
      const allowed = signIns.take(me.customer_id ?? me.key_id, runtime.monotonicMs())
      if (!allowed.taken) throw new RateLimited('Too many sign-ins', allowed.retryAfterS)
      const token = Buffer.from(runtime.randomBytes(32)).toString('base64url')
      const lastsS = request.body.keep ? longSessionS : sessionS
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
