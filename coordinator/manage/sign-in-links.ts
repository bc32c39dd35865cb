/** Whoever can run commands on the coordinator's host can sign in, with no key to keep or to lose. */
import type { Runtime } from '../../common/runtime.ts'
import { putSignInKey, putSignInLink } from '../store/access/sign-in-links.ts'
import type { Sql } from '../store/db/connection.ts'
import { hashKey, makeApiKey } from './api-keys.ts'

const lastsS = 3600
export const signInLinkTerms = 'works once, within an hour'

/** Returns the link's token. */
export async function createSignInLink(sql: Sql, runtime: Runtime): Promise<string> {
  const token = Buffer.from(runtime.randomBytes(24)).toString('base64url')
  await putSignInKey(sql, 'Administrator', makeApiKey(runtime).secret_hash)
  await putSignInLink(sql, hashKey(token), lastsS)
  return token
}

/** In the fragment, so that it reaches neither a proxy's log nor a chat's link preview. */
export const signInUrl = (base: string, token: string): string => `${base}/#link=${token}`
