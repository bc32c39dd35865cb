/**
 * The account of whoever is signed in. It is outside /v1, because it needs a session and no role, and because
 * a cookie applies to the directory of the URL that set it.
 */
import type { FastifyRequest } from 'fastify'
import { type TSchema, Type } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import {
  Account,
  CodeCheck,
  Enrolment,
  NewAccount,
  PasswordChange,
  PasswordCheck,
  RecoveryCodes,
  SignOut,
} from '../../contract/access/account.ts'
import { signInKeyId } from '../../core/operations/built-in.ts'
import { remedyFor } from '../../core/text/remedies.ts'
import { claimAccount, lockVerified, setPassword } from '../../manage/access/accounts.ts'
import { endSessions } from '../../manage/access/people.ts'
import { beginEnrolment, confirmEnrolment, switchOffSecondFactor } from '../../manage/access/second-factor.ts'
import type { Tx } from '../../manage/actor.ts'
import { type AccountRow, findAccount } from '../../store/access/accounts.ts'
import { deleteSessionsOfKey, listSessions, moveSession } from '../../store/access/sessions.ts'
import { readSignInRules } from '../../store/access/sign-in-rules.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { RateLimited } from '../problem.ts'
import { TokenBuckets } from '../rate-limit.ts'
import { type Identity, requireEnrolled } from './auth.ts'
import { inTransaction, rememberBrowser } from './open-session.ts'
import { requireOwnOrigin } from './session-cookie.ts'
import { sessionsToEnd, showSessions } from './session-view.ts'

/** Per customer, or per person of the operator. */
export const accountRate = { burst: 200, perSecond: 5 }
const nothing = { 204: Type.Null() }
const operation = <Body extends TSchema, Response>(
  operationId: string,
  summary: string,
  body: Body,
  response: Response,
) => ({
  schema: { tags: ['me'], operationId, summary, body, response },
})

/** `app` must be a scope of its own, because all its routes require a session. */
export function registerAccount(app: ApiServer, context: ApiContext): void {
  const callers = new TokenBuckets(accountRate)
  app.addHook('onRequest', async (request) => {
    request.identity = await context.authenticator.authenticate(request.headers)
    const { bySession, customer_id, key_id } = request.identity
    if (!bySession) throw new MailscoutError('FORBIDDEN', 'This needs a browser session, not an API key')
    if (request.method !== 'GET') requireOwnOrigin(request.headers, context.setup.publicUrl)
    const allowed = callers.take(customer_id ?? key_id, context.runtime.monotonicMs())
    if (!allowed.taken) throw new RateLimited('Too many requests', allowed.retryAfterS)
  })
  registerSessions(app, context)
  registerPassword(app, context)
  registerSecondFactor(app, context)
}

function registerSessions(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['me'],
    operationId: 'getAccount',
    summary: 'Show your account and sessions',
    response: { 200: Account },
  }
  app.get('/account', { schema }, async ({ identity }) => {
    requireEnrolled(identity)
    const sql = context.database.system
    const account = await findAccount(sql, identity.key_id)
    return {
      ...(await readSignInRules(sql)),
      email: account?.email ?? null,
      has_second_factor: Boolean(account?.totp_secret_id),
      recovery_codes_left: account?.recovery_hashes.length ?? 0,
      sessions: showSessions(await listSessions(sql, identity.key_id), identity),
    }
  })

  const signOut = operation('endOtherSessions', 'End your other sessions', SignOut, nothing)
  app.post('/account/sign-out', signOut, async ({ identity, body }, reply) => {
    requireEnrolled(identity)
    const holder = { id: identity.key_id, customer_id: identity.customer_id }
    await inTransaction(context, (tx) => endSessions(tx, identity, holder, sessionsToEnd(body, identity)))
    context.authenticator.forget(holder.id)
    return reply.code(204).send(null)
  })
}

function registerPassword(app: ApiServer, context: ApiContext): void {
  const claim = operation(
    'createAccount',
    'Create or reset your account after a sign-in link',
    NewAccount,
    nothing,
  )
  app.post('/account', claim, async ({ identity, body: { password, ...person } }, reply) => {
    const { key_id, session } = identity
    if (key_id !== signInKeyId || session === undefined)
      throw new MailscoutError('FORBIDDEN', remedyFor(identity, 'use_sign_in_link'))
    const hash = await context.passwords.hashNew({ ...person, customer_id: null }, password)
    const account = await inTransaction(context, async (tx) => {
      const claimed = await claimAccount(tx, identity, person, hash)
      // The cookie gains no rights, so it can stay, and the page's open requests do not fail.
      await moveSession(tx.sql, session.id, claimed.id)
      return claimed
    })
    for (const id of [key_id, account.id]) context.authenticator.forget(id)
    await rememberBrowser(context, reply, account)
    return reply.code(204).send(null)
  })

  app.patch(
    '/account',
    operation('changePassword', 'Change your password', PasswordChange, nothing),
    async (request, reply) => {
      requireEnrolled(request.identity)
      const account = await confirmedAccount(context, request)
      const hash = await context.passwords.hashNew(account, request.body.new_password, 'new_password')
      const changed = await changeAccount(context, account, (tx, locked) =>
        setPassword(tx, locked, hash, request.identity.session?.id),
      )
      await rememberBrowser(context, reply, changed)
      return reply.code(204).send(null)
    },
  )
}

function registerSecondFactor(app: ApiServer, context: ApiContext): void {
  const begin = operation('startSecondFactor', 'Start to set up a second factor', PasswordCheck, {
    200: Enrolment,
  })
  app.post('/account/second-factor', begin, async (request) =>
    changeAccount(context, await confirmedAccount(context, request), beginEnrolment),
  )

  const confirm = operation('confirmSecondFactor', 'Confirm the new second factor', CodeCheck, {
    200: RecoveryCodes,
  })
  app.post('/account/second-factor/confirm', confirm, async ({ identity, body }) =>
    changeAccount(context, await ownAccount(context, identity), async (tx, account) => {
      const recovery_codes = await confirmEnrolment(tx, account, body.code)
      // The other sessions have not shown this factor.
      await deleteSessionsOfKey(tx.sql, account.id, { except: identity.session?.id })
      return { recovery_codes }
    }),
  )

  const remove = operation('removeSecondFactor', 'Switch off your second factor', PasswordCheck, nothing)
  app.post('/account/second-factor/remove', remove, async (request, reply) => {
    await changeAccount(context, await confirmedAccount(context, request), switchOffSecondFactor)
    return reply.code(204).send(null)
  })
}

async function ownAccount({ database }: ApiContext, { key_id }: Identity): Promise<AccountRow> {
  const account = await findAccount(database.system, key_id)
  if (account === undefined) throw new MailscoutError('FORBIDDEN', 'You did not sign in with a password')
  return account
}

async function confirmedAccount(
  context: ApiContext,
  { identity, body }: Pick<FastifyRequest, 'identity'> & { body: { password: string } },
): Promise<AccountRow> {
  const account = await ownAccount(context, identity)
  await context.passwords.confirm(account, identity.session?.id ?? account.id, body.password)
  return account
}

async function changeAccount<T>(
  context: ApiContext,
  account: AccountRow,
  work: (tx: Tx, locked: AccountRow) => Promise<T>,
): Promise<T> {
  const result = await inTransaction(context, async (tx) => work(tx, await lockVerified(tx, account)))
  context.authenticator.forget(account.id)
  return result
}
