/** The OpenID Connect code flow with PKCE: builds the sign-in URL and identifies the returning user. */
import { decodeJwt } from 'jose'
import * as oidc from 'openid-client'
import type { Proxies } from '../../../../common/http/proxies.ts'
import { sendRequest } from '../../../../common/http/send.ts'
import type { Runtime } from '../../../../common/runtime.ts'
import { type ArrivedClaims, type Claims, isGoogle } from '../../../core/access/claims.ts'
import type { SingleSignOn } from '../../../settings/single-sign-on.ts'

/** Binds the provider's response to the browser that started the sign-in. */
export type Attempt = { state: string; nonce: string; verifier: string }

const timeoutS = 10
/** Kept short, so that users see our error message instead of the browser's when the provider is down. */
const discoveryKeptMs = 30_000

export function createProvider(settings: SingleSignOn, proxies: Proxies, runtime: Runtime) {
  let known: { untilMs: number; configuration: Promise<oidc.Configuration> } | null = null
  const configuration = () => {
    if (known === null || runtime.monotonicMs() >= known.untilMs) {
      known = { untilMs: runtime.monotonicMs() + discoveryKeptMs, configuration: discover(settings, proxies) }
      known.configuration.catch(() => {
        known = null
      })
    }
    return known.configuration
  }
  return {
    async signInUrl({ state, nonce, verifier }: Attempt, redirectUri: string): Promise<URL> {
      const config = await configuration()
      return oidc.buildAuthorizationUrl(config, {
        redirect_uri: redirectUri,
        scope: settings.scopes ?? scopesOf(settings, config.serverMetadata()),
        state,
        nonce,
        code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
        code_challenge_method: 'S256',
      })
    },
    /** Throws if the response is not from this provider, or not for this attempt. */
    async identify({ state, nonce, verifier }: Attempt, answer: URL): Promise<ArrivedClaims> {
      const config = await configuration()
      const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier }
      const tokens = await oidc.authorizationCodeGrant(config, answer, checks)
      const claims = tokens.claims()
      if (claims === undefined) throw new Error('the provider sent no ID token')
      // Many providers put addresses and groups only into UserInfo.
      const hasMore = config.serverMetadata().userinfo_endpoint !== undefined
      const access_token = readAccessToken(tokens.access_token, claims, settings.clientId)
      return {
        id_token: claims,
        ...(hasMore && { userinfo: await oidc.fetchUserInfo(config, tokens.access_token, claims.sub) }),
        ...(access_token && { access_token }),
      }
    },
  }
}

/** Some providers reject unknown scopes. */
function scopesOf({ rules }: SingleSignOn, { scopes_supported }: oidc.ServerMetadata): string {
  const asksGroups = rules.some(({ by }) => by === 'group') && scopes_supported?.includes('groups')
  return `openid email profile${asksGroups ? ' groups' : ''}`
}

/**
 * Undefined unless the token is a JWT for the same person and client. Like the ID token, it came straight
 * from the provider over TLS, which replaces a signature check (OpenID Connect Core §3.1.3.7).
 */
function readAccessToken(token: string, { iss, sub }: Claims, clientId: string): Claims | undefined {
  try {
    const claims = decodeJwt(token)
    return claims.iss === iss && claims.sub === sub && claims.azp === clientId ? claims : undefined
  } catch {
    return undefined
  }
}

/** HTTP Basic is preferred, because providers that bind a client to one method use it as their default. */
const authentication =
  ({ clientId, clientSecret }: SingleSignOn): oidc.ClientAuth =>
  (server, client, body, headers) => {
    if (clientSecret === null) return oidc.None()(server, client, body, headers)
    const offersBasic = server.token_endpoint_auth_methods_supported?.includes('client_secret_basic') ?? true
    // Google offers both, but does not decode HTTP Basic as RFC 6749 §2.3.1 requires.
    if (!offersBasic || isGoogle(server.issuer))
      return oidc.ClientSecretPost(clientSecret)(server, client, body, headers)
    // Nor do some others. Unlike the library, this leaves the - . _ ~ of usual credentials unencoded.
    headers.set('authorization', `Basic ${btoa([clientId, clientSecret].map(encodeURIComponent).join(':'))}`)
  }

async function discover(settings: SingleSignOn, proxies: Proxies): Promise<oidc.Configuration> {
  const at = (issuer: URL) =>
    oidc.discovery(issuer, settings.clientId, undefined, authentication(settings), {
      timeout: timeoutS,
      execute: issuer.protocol === 'http:' ? [oidc.allowInsecureRequests] : [],
      [oidc.customFetch]: fetchThrough(proxies),
    })
  try {
    return await at(settings.issuer)
  } catch (error) {
    const stated = (error as { cause?: { body?: Claims } }).cause?.body?.issuer
    if (typeof stated !== 'string') throw error
    // Authentik's issuer ends in a slash and Keycloak's does not, which the discovery URL does not show.
    if (stated.replace(/\/$/, '') === settings.issuer.href.replace(/\/$/, ''))
      return await at(new URL(stated))
    throw new Error(`MAILSCOUT_OIDC_ISSUER differs from the issuer that the provider states, ${stated}`)
  }
}

/** Uses the same proxies as the coordinator's other requests. */
const fetchThrough =
  (proxies: Proxies): oidc.CustomFetch =>
  async (url, { method, headers, body, signal = AbortSignal.timeout(timeoutS * 1000) }) => {
    const request = { url: new URL(url), method, headers, ...(body ? { body: String(body) } : {}) }
    const response = await sendRequest(request, { proxies, signal })
    const fields = Object.entries(response.headers).map(([name, value]) => [name, String(value)])
    return new Response(response.body || null, {
      status: response.status,
      headers: Object.fromEntries(fields),
    })
  }
