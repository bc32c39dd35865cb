/** The last step of every way to sign in: stores the session and sets the cookies. */
import type { FastifyReply } from 'fastify'
import { browserName } from '../../core/access/browser-name.ts'
import { hashKey } from '../../manage/access/api-keys.ts'
import type { Tx } from '../../manage/actor.ts'
import type { AccountRow } from '../../store/access/accounts.ts'
import { deleteSession, insertSession } from '../../store/access/sessions.ts'
import { withRetry } from '../../store/db/retry.ts'
import type { ApiContext } from '../context.ts'
import type { Identity } from './auth.ts'
import { readCookie, writeBrowserCookie, writeCookie } from './session-cookie.ts'

const sessionS = 12 * 3600
const longSessionS = 30 * 86_400

/** Unlike `change`, it stores nothing for an Idempotency-Key: these requests and responses hold secrets. */
export const inTransaction = <T>(context: ApiContext, work: (tx: Tx) => Promise<T>): Promise<T> =>
  withRetry(context.runtime, () => context.database.system.begin((sql) => work({ ...context, sql })))

const originOf = ({ setup }: ApiContext, { request }: FastifyReply): string =>
  request.headers.origin ?? setup.publicUrl

/** `admit` runs in the session's transaction, and returns its key. If it returns null, nothing is opened. */
export async function openSession<Key extends { id: string } | null>(
  context: ApiContext,
  reply: FastifyReply,
  keep: boolean,
  admit: (tx: Tx) => Promise<Key>,
): Promise<{ key: Key; token: string }> {
  const token = Buffer.from(context.runtime.randomBytes(32)).toString('base64url')
  const lastsS = keep ? longSessionS : sessionS
  const browser = browserName(reply.request.headers['user-agent'])
  const key = await inTransaction(context, async (tx) => {
    const admitted = await admit(tx)
    if (admitted !== null) await insertSession(tx.sql, hashKey(token), admitted.id, lastsS, browser)
    return admitted
  })
  if (key !== null) await replaceSession(context, reply, token, lastsS)
  return { key, token }
}

export async function openAccountSession(
  context: ApiContext,
  reply: FastifyReply,
  keep: boolean,
  admit: (tx: Tx) => Promise<AccountRow>,
): Promise<Identity> {
  const { key, token } = await openSession(context, reply, keep, admit)
  // A new password has ended the other sessions.
  context.authenticator.forget(key.id)
  await rememberBrowser(context, reply, key)
  return await context.authenticator.ofToken(token)
}

export async function rememberBrowser(
  context: ApiContext,
  reply: FastifyReply,
  account: AccountRow,
): Promise<void> {
  const proof = await context.passwords.proofFor(account)
  reply.header(
    'set-cookie',
    writeBrowserCookie(context.keys.rootKid, originOf(context, reply), account.email, proof),
  )
}

/** Ends the browser's previous session and sets the cookie for the new one. */
export async function replaceSession(
  context: ApiContext,
  reply: FastifyReply,
  token: string,
  lastsS: number,
): Promise<void> {
  const { authenticator, database, keys } = context
  const before = readCookie(keys.rootKid, reply.request.headers)
  if (before !== undefined) {
    await deleteSession(database.system, hashKey(before))
    authenticator.forgetSession(before)
  }
  reply.header('set-cookie', writeCookie(keys.rootKid, originOf(context, reply), token, lastsS))
}
