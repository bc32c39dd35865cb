/** Stored OAuth credentials, of a monitor or of the operator's mail accounts, and how they are posted. */
import { createPrivateKey } from 'node:crypto'
import { redactor } from '../../../common/dialogue/credentials.ts'
import type { OAuthClient, PostForm } from '../../../common/oauth.ts'
import type { OAuthGrant } from '../../../common/wire/assignment.ts'
import { type ExchangeOptions, exchange } from './exchange.ts'

export type OAuthSecrets = { client_secret?: string; refresh_token?: string; private_key?: string }
/** The grant is stored inside the secret, so the credentials go only to the URL they were entered for. */
export type StoredOAuth = OAuthGrant & OAuthSecrets & { user: string }

export function clientOf({ token_url, client_id, scope, user, ...secrets }: StoredOAuth): OAuthClient {
  const { client_secret: secret, refresh_token: refreshToken, private_key: key } = secrets
  return {
    tokenUrl: token_url,
    id: client_id,
    ...(scope && { scope }),
    ...(secret && { secret }),
    ...(refreshToken && { refreshToken }),
    ...(key && { delegation: { key: createPrivateKey(key), user } }),
  }
}

export const postingForms =
  (options: ExchangeOptions): PostForm =>
  (url, form, signal) => {
    const headers = { 'content-type': 'application/x-www-form-urlencoded' }
    const request = { url: new URL(url), method: 'POST', headers, body: `${new URLSearchParams(form)}` }
    return exchange('token URL', request, { ...options, signal })
  }

/** A provider's error may quote the request. */
export const withoutSecrets = (text: string, stored: OAuthSecrets | undefined): string =>
  [stored?.client_secret, stored?.refresh_token].reduce<string>(
    (rest, password) => (password === undefined ? rest : redactor({ user: '', password })(rest)),
    text,
  )
