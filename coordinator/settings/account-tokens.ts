/** Access tokens for the operator's mail accounts. They also work while the database is down. */
import { type AccessToken, type AccessTokens, accessTokensOf } from '../../common/oauth.ts'
import type { ExchangeOptions } from '../channels/http/exchange.ts'
import { clientOf, postingForms, type StoredOAuth, withoutSecrets } from '../channels/http/oauth-client.ts'

/** The latest refresh tokens, by the one that the operator entered. */
export type Rotations = { latestOf(entered: string): string; rotate(entered: string, latest: string): void }

export function accountTokens(oauth: StoredOAuth, rotations: Rotations, how: ExchangeOptions): AccessTokens {
  const { refresh_token: entered } = oauth
  const refreshToken =
    entered === undefined
      ? undefined
      : {
          read: () => rotations.latestOf(entered),
          write: (latest: string) => rotations.rotate(entered, latest),
          // The entered token is older still, and another coordinator may just have stored a newer one.
          forget: () => {},
        }
  const { runtime } = how
  const tokens = accessTokensOf({ client: clientOf(oauth), refreshToken, runtime, post: postingForms(how) })
  const redact = (error: Error): never => {
    const secrets = { ...oauth, ...(refreshToken && { refresh_token: refreshToken.read() }) }
    throw Object.assign(error, { message: withoutSecrets(error.message, secrets) })
  }
  let running: Promise<AccessToken> | undefined
  return {
    // One request at a time, because some providers accept each refresh token only once.
    current() {
      running ??= tokens
        .current()
        .catch(redact)
        .finally(() => {
          running = undefined
        })
      return running
    },
    forget: tokens.forget,
  }
}
