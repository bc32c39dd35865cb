/** Provides the relay's credentials: its password, or a current access token. */
import type { Credentials } from '../../common/dialogue/credentials.ts'
import type { Proxies } from '../../common/http/proxies.ts'
import type { Runtime } from '../../common/runtime.ts'
import { createAccessTokens } from '../inbox/oauth.ts'
import type { Store } from '../store.ts'
import type { ProbeLogin } from './setting.ts'

/** Undefined for a relay without a login. Rejects if the provider gives no token. */
export type ReadCredentials = () => Promise<Credentials | undefined>

export function credentialsOf(
  { login }: { login?: ProbeLogin | undefined },
  parts: { runtime: Runtime; store: Store; proxies: Proxies },
): ReadCredentials {
  if (login?.readPassword) return async () => ({ user: login.user, password: await login.readPassword() })
  if (login?.oauth === undefined) return async () => login
  const tokens = createAccessTokens({ ...parts, client: login.oauth, table: 'relay_refresh_token' })
  return async () => ({ user: login.user, password: (await tokens.current()).text, isToken: true })
}
