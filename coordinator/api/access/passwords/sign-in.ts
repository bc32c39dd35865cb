/** Signing in with a password, or with an invitation that sets one. */
import type { FastifyReply } from 'fastify'
import type { Static } from 'typebox'
import { InvitationQuery, Invitee, type NewSession } from '../../../contract/access/account.ts'
import { acceptInvitation, admitAccount, invitedAccount } from '../../../manage/access/accounts.ts'
import { fieldError } from '../../../manage/errors.ts'
import type { ApiContext, ApiServer } from '../../context.ts'
import type { Identity } from '../auth.ts'
import { openAccountSession } from '../open-session.ts'
import { readBrowserCookie } from '../session-cookie.ts'

export async function signInWithPassword(
  context: ApiContext,
  reply: FastifyReply,
  { email, password, invitation, code = '', keep = false }: Static<typeof NewSession>,
): Promise<Identity> {
  const { failedSignIns, passwords, keys } = context
  if (password === undefined) throw fieldError('password', 'is required')
  if (invitation !== undefined) {
    const hash = await passwords.hashNew(await readInvitation(context, reply, invitation), password)
    return await openAccountSession(context, reply, keep, (tx) => acceptInvitation(tx, invitation, hash))
  }
  if (email === undefined) throw fieldError('email', 'is required with a password')
  const { request } = reply
  const proof = readBrowserCookie(keys.rootKid, email, request.headers)
  const attempt = passwords.signIn(
    { email, password, code, proof, client: request.client.network },
    (account) => {
      const opening = openAccountSession(context, reply, keep, (tx) => admitAccount(tx, account, code))
      // Being asked for the code is no failure.
      return code === '' ? opening : failedSignIns.watch(request, 'code', opening)
    },
  )
  return await failedSignIns.watch(request, 'password', attempt)
}

function readInvitation(
  { failedSignIns, passwords, database }: ApiContext,
  { request }: FastifyReply,
  token: string,
) {
  passwords.limitRate(`invitation ${request.client.network}`)
  return failedSignIns.watch(request, 'invitation', invitedAccount(database.system, token))
}

export function registerInvitation(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['me'],
    operationId: 'getInvitation',
    summary: 'Show whom an invitation is for',
    description: 'This does not use it up. The token is in the body, to keep it out of access logs.',
    body: InvitationQuery,
    response: { 200: Invitee },
  }
  app.post('/session/invitation', { schema }, async ({ body }, reply) => {
    const { email, totp_secret_id } = await readInvitation(context, reply, body.token)
    return { email, has_second_factor: totp_secret_id !== null }
  })
}
