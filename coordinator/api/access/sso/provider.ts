/** The OpenID Connect code flow with PKCE: builds the sign-in URL and identifies the returning user. */
import * as oidc from 'openid-client'
import type { Proxies } from '../../../../common/http/proxies.ts'
import { sendRequest } from '../../../../common/http/send.ts'
import type { Runtime } from '../../../../common/runtime.ts'
import type { Person } from '../../../manage/access/people.ts'
import type { SingleSignOn } from '../../../settings/single-sign-on.ts'

/** Binds the provider's response to the browser that started the sign-in. */
export type Attempt = { state: string; nonce: string; verifier: string }

const timeoutS = 10
/** Kept short, so that users see our error message instead of the browser's when the provider is down. */
const discoveryKeptMs = 30_000
const nameLengthMax = 100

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
    async identify({ state, nonce, verifier }: Attempt, answer: URL): Promise<Person> {
      const config = await configuration()
      const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier }
      const tokens = await oidc.authorizationCodeGrant(config, answer, checks)
      const claims = tokens.claims()
      if (claims === undefined) throw new Error('the provider sent no ID token')
      // Many providers put addresses and groups only into UserInfo.
      const hasMore = config.serverMetadata().userinfo_endpoint !== undefined
      const more = hasMore ? [await oidc.fetchUserInfo(config, tokens.access_token, claims.sub)] : []
      return personOf(`${claims.iss} ${claims.sub}`, [claims, ...more], settings.groupsClaim)
    },
  }
}

/** Some providers reject unknown scopes. */
function scopesOf({ rules }: SingleSignOn, { scopes_supported }: oidc.ServerMetadata): string {
  const asksGroups = rules.some(({ by }) => by === 'group') && scopes_supported?.includes('groups')
  return `openid email profile${asksGroups ? ' groups' : ''}`
}

type Claims = Record<string, unknown>

function personOf(subject: string, sources: Claims[], groupsClaim: string): Person {
  const text = (name: string, from = sources) =>
    from.map((claims) => claims[name]).find((value): value is string => typeof value === 'string' && !!value)
  // Amazon Cognito sends the flag as text.
  const verified = sources.filter(({ email_verified: flag }) => flag === true || flag === 'true')
  const address = text('email', verified) ?? null
  // Users choose their own display names, so the log also records an identifier that they cannot choose.
  const account = address ?? text('preferred_username') ?? text('sub') ?? ''
  const name = text('name')?.slice(0, Math.max(0, nameLengthMax - account.length - 3))
  return {
    subject,
    name: (name ? `${name} (${account})` : account).replace(/[\p{Cc}\p{Cs}]/gu, ' '),
    address,
    groups: sources
      .flatMap((claims) => claimAt(claims, groupsClaim))
      .filter((one) => typeof one === 'string'),
  }
}

/** A name with dots is either a URL, as at Auth0, or a path, as Keycloak's `realm_access.roles`. */
const claimAt = (claims: Claims, name: string): unknown =>
  claims[name] ?? name.split('.').reduce<unknown>((outer, part) => (outer as Claims)?.[part], claims)

function discover({ issuer, clientId, clientSecret }: SingleSignOn, proxies: Proxies) {
  const authenticate: oidc.ClientAuth = (server, ...request) => {
    if (clientSecret === null) return oidc.None()(server, ...request)
    const takesBasic = server.token_endpoint_auth_methods_supported?.includes('client_secret_basic') ?? true
    return (takesBasic ? oidc.ClientSecretBasic : oidc.ClientSecretPost)(clientSecret)(server, ...request)
  }
  return oidc.discovery(issuer, clientId, undefined, authenticate, {
    timeout: timeoutS,
    execute: issuer.protocol === 'http:' ? [oidc.allowInsecureRequests] : [],
    [oidc.customFetch]: fetchThrough(proxies),
  })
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
