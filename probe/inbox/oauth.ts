/** Access tokens for a return mailbox or a relay, and detection of rejected logins. */

import { createHash } from 'node:crypto'
import { isTemporaryLoginFailure } from '../../common/dialogue/temporary-login-failure.ts'
import { noProxies, type Proxies } from '../../common/http/proxies.ts'
import { sendRequest } from '../../common/http/send.ts'
import {
  type AccessTokens,
  accessTokensOf,
  type PostForm,
  type RefreshToken,
  type TokenSource,
} from '../../common/oauth.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { Store } from '../store.ts'

export function createAccessTokens(options: {
  client: TokenSource
  store: Store
  runtime: Runtime
  proxies?: Proxies
  table?: 'refresh_token' | 'relay_refresh_token'
}): AccessTokens {
  const { client, store, runtime, proxies = noProxies, table = 'refresh_token' } = options
  if ('current' in client) return client
  const refreshToken =
    client.refreshToken === undefined ? undefined : storedRefreshToken(store, table, client.refreshToken)
  return accessTokensOf({ client, refreshToken, runtime, post: postThrough(proxies) })
}

const postThrough =
  (proxies: Proxies): PostForm =>
  (url, form, signal) => {
    const headers = { 'content-type': 'application/x-www-form-urlencoded' }
    const body = new URLSearchParams(form).toString()
    return sendRequest({ url: new URL(url), method: 'POST', headers, body }, { proxies, signal })
  }

export const isRefusal = (error: unknown): boolean =>
  error instanceof Error &&
  'authenticationFailed' in error &&
  error.authenticationFailed === true &&
  !isTemporaryLoginFailure(textOf(error))

/** imapflow stores the server's response code and text in separate fields. */
const textOf = (error: Error & { serverResponseCode?: unknown; responseText?: unknown }): string =>
  `[${error.serverResponseCode ?? ''}] ${error.responseText ?? ''}`

/**
 * Microsoft issues a new refresh token with each access token, and expires one that is not replaced for 90
 * days. So the latest is stored until the operator sets another or the provider rejects it.
 */
function storedRefreshToken({ database }: Store, table: string, given: string): RefreshToken {
  database.exec(`CREATE TABLE IF NOT EXISTS ${table} (given TEXT PRIMARY KEY, latest TEXT NOT NULL)`)
  const name = createHash('sha256').update(given).digest('base64url')
  const select = database.prepare(`SELECT latest FROM ${table} WHERE given = ?`)
  const insert = database.prepare(`INSERT OR REPLACE INTO ${table} (given, latest) VALUES (?, ?)`)
  const remove = database.prepare(`DELETE FROM ${table}`)
  return {
    read: (): string => String(select.get(name)?.latest ?? given),
    write: (latest: string): void => {
      remove.run()
      insert.run(name, latest)
    },
    forget: (): void => void remove.run(),
  }
}
