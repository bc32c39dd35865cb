/** Sign-in links let anyone who can run commands on the coordinator's host sign in without a key. */
import type { Runtime } from '../../../common/runtime.ts'
import {
  deleteSignInLinks,
  insertPrintedLink,
  insertSignInLink,
  putSignInKey,
} from '../../store/access/sign-in-links.ts'
import type { Sql } from '../../store/db/connection.ts'
import { hashKey, makeApiKey } from './api-keys.ts'

const lastsS = 3600
export const signInLinkTerms = 'works once, within an hour'

/** Not base64url: terminals cut a dash off the end of a link. */
export const makeLinkToken = (runtime: Runtime): string =>
  Buffer.from(runtime.randomBytes(16)).toString('hex')

/** Returns the link's token. Earlier links stop working. */
export async function createSignInLink(sql: Sql, runtime: Runtime): Promise<string> {
  await deleteSignInLinks(sql)
  return await createStartupLink(sql, runtime)
}

/** Earlier links keep working, because a restart must not cancel one that somebody is about to open. */
export async function createStartupLink(sql: Sql, runtime: Runtime): Promise<string> {
  const isNewKey = await putSignInKey(sql, 'Administrator', makeApiKey(runtime).secret_hash)
  // Revoking the key has canceled them, and they must not come back with it.
  if (isNewKey) await deleteSignInLinks(sql)
  const token = makeLinkToken(runtime)
  await insertPrintedLink(sql, hashKey(token), lastsS)
  return token
}

/** For a command's own use. It works only if a link was printed before, and its key is not revoked. */
export async function addSignInLink(sql: Sql, runtime: Runtime): Promise<string> {
  const token = makeLinkToken(runtime)
  await insertSignInLink(sql, hashKey(token), lastsS)
  return token
}

/** The token is in the fragment, so that it reaches neither a proxy's log nor a chat's link preview. */
export const signInUrl = (base: string, token: string): string => `${base}/#link=${token}`
