/** Browser sign-in and sign-out. These routes are outside /v1, where every request needs a key. */

import type { FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { channelsWithoutAccount } from '../../channels/live-settings.ts'
import { NewSession } from '../../contract/access/account.ts'
import { Session } from '../../contract/access/api-keys.ts'
import { roleOf } from '../../core/access/roles.ts'
import { isConsole } from '../../core/notifications/sms/delivery.ts'
import { signInKeyId } from '../../core/operations/built-in.ts'
import { hashKey } from '../../manage/access/api-keys.ts'
import { findKeysInForce } from '../../store/access/api-keys.ts'
import { hasOneCustomer } from '../../store/access/customers.ts'
import { takeSignInLink } from '../../store/access/sign-in-links.ts'
import { hasOtherChannels } from '../../store/notifications/sms-way.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { readInstaller } from '../monitors/responder-files.ts'
import { RateLimited } from '../problem.ts'
import { TokenBuckets } from '../rate-limit.ts'
import { shownBranding } from '../settings/branding.ts'
import type { Identity } from './auth.ts'
import { openSession, replaceSession } from './open-session.ts'
import { signInWithPassword } from './passwords/sign-in.ts'
import { requireOwnOrigin } from './session-cookie.ts'
import { suspensionOf } from './suspension.ts'

/** Per customer, or per operator key. Limited because signing in uses the background workers' connections. */
export const signInRate = { burst: 200, perSecond: 2 }

export function registerSession(app: ApiServer, context: ApiContext): void {
  const { authenticator, backing, database, runtime, setup } = context
  const signIns = new TokenBuckets(signInRate)
  const schema = { tags: ['me'], response: { 200: Session } }
  // The demo has no gateway, but its printed SMS count as sent.
  const unusableChannels = async (hasGateway: boolean) => [
    ...(hasGateway || (await backing()).sms === 'terminal' ? [] : ['sms']),
    ...channelsWithoutAccount(context.settings),
  ]
  const show = async (me: Identity | null) => {
    // A stranger is not told that nobody would be alerted.
    const has_sms_gateway = me === null || !context.settings.gateways.every(isConsole)
    const phones_ring =
      has_sms_gateway || (await hasOtherChannels(database.system, channelsWithoutAccount(context.settings)))
    const first_run = me?.scope === 'operator' && setup.builtIn !== undefined && !context.settings.isConfirmed
    const has_one_customer = me?.customer_id === null && (await hasOneCustomer(database.system))
    const branding = shownBranding(context.branding)
    const isBranded = branding.name !== null || branding.logo_path !== null
    return {
      me: me && {
        ...me,
        // A key without a name is named after its role.
        name: me.name === roleOf(me) ? roleOf(me, has_one_customer) : me.name,
        suspension: await suspensionOf(context, me),
        may_set_password: me.key_id === signInKeyId,
        must_enrol: me.session?.must_enrol ?? false,
      },
      public_url: setup.publicUrl,
      responder_installer: me === null ? '' : await readInstaller(context),
      phones_ring,
      has_sms_gateway,
      unusable_channels: me === null ? [] : await unusableChannels(has_sms_gateway),
      first_run,
      has_one_customer,
      single_sign_on: context.hasSingleSignOn,
      branding,
      serves_customers: isBranded || (await backing()).has_customer_keys,
    }
  }

  app.get(
    '/session',
    { schema: { ...schema, operationId: 'getSession', summary: 'Show whether a browser is signed in' } },
    async ({ headers }) => show(await authenticator.identify(headers)),
  )

  app.post(
    '/session',
    {
      schema: {
        ...schema,
        operationId: 'signIn',
        summary: 'Sign a browser in',
        description:
          'Send `email` and `password`, or an API key as `key` or in `Authorization`. The response sets a ' +
          'cookie. After `SECOND_FACTOR_REQUIRED`, repeat the request with `code`.',
        body: NewSession,
      },
    },
    async (request, reply) => {
      const { keep = false, email, invitation, password } = request.body
      if ((email ?? invitation ?? password) !== undefined)
        return show(await signInWithPassword(context, reply, request.body))
      const me = await identifyByKeyOrLink(context, request, request.body)
      const allowed = signIns.take(me.customer_id ?? me.key_id, runtime.monotonicMs())
      if (!allowed.taken) throw new RateLimited('Too many sign-ins', allowed.retryAfterS)
      await openSession(context, reply, keep, async () => ({ id: me.key_id }))
      return show(me)
    },
  )

  app.delete(
    '/session',
    { schema: { ...schema, operationId: 'signOut', summary: 'Sign a browser out' } },
    async (request, reply) => {
      requireOwnOrigin(request.headers, setup.publicUrl)
      await replaceSession(context, reply, '', 0)
      return show(null)
    },
  )
}

function identifyByKeyOrLink(
  context: ApiContext,
  request: FastifyRequest,
  { key, link }: Static<typeof NewSession>,
): Promise<Identity> {
  const { authenticator, failedSignIns } = context
  if (link !== undefined) return failedSignIns.watch(request, 'link', ofLink(context, link))
  // Ignore the cookie, so that a session cannot extend itself.
  const { authorization } = request.headers
  const attempt = key === undefined ? authenticator.authenticate({ authorization }) : authenticator.ofKey(key)
  return failedSignIns.watch(request, 'key', attempt)
}

async function ofLink({ database }: ApiContext, token: string): Promise<Identity> {
  const isTaken = await takeSignInLink(database.system, hashKey(token))
  const [key] = isTaken ? await findKeysInForce(database.system, [signInKeyId]) : []
  if (key === undefined)
    throw new MailscoutError(
      'UNAUTHENTICATED',
      'This sign-in link has been used or has expired. Run "mailscout sign-in" on the server for a new one',
    )
  return { key_id: key.id, scope: key.scope, customer_id: null, name: key.name ?? '', bySession: true }
}
