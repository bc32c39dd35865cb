/**
 * Gets access tokens for mailboxes that accept no password, such as Exchange Online and Gmail: by client
 * credentials (RFC 6749 §4.4), by a refresh token (§6), or by a signed assertion (RFC 7523).
 */
import { type KeyObject, sign } from 'node:crypto'
import { hourMs, minuteMs, secondMs } from './durations.ts'
import { causeMessage } from './errors.ts'
import { printable } from './printable.ts'
import type { Runtime } from './runtime.ts'

export type OAuthClient = {
  tokenUrl: string
  id: string
  /** Applications on a user's device have none. */
  secret?: string
  /** Without one, the client credentials grant is used. */
  refreshToken?: string
  scope?: string
  /** A service account signs with its key, and acts for this user. */
  delegation?: { key: KeyObject; user: string }
}

/** Stores the latest refresh token, for providers that rotate it. */
export type RefreshToken = { read(): string; write(latest: string): void; forget(): void }

/** `renewAtMs` is on the monotonic clock, some time before the token expires. */
export type AccessToken = { text: string; renewAtMs: number }

export type AccessTokens = {
  /** The cached token, or a new one shortly before it expires. Providers throttle a request per login. */
  current(): Promise<AccessToken>
  /** Call when the mailbox has rejected the current token. */
  forget(): void
}

/** A client to request tokens with, or tokens that somebody else requests. */
export type TokenSource = OAuthClient | AccessTokens

/** Must not follow a redirect, which would send the secrets elsewhere. */
export type PostForm = (
  url: string,
  form: Record<string, string>,
  signal: AbortSignal,
) => Promise<{ status: number; body: string }>

const answerMsMax = 20 * secondMs
const renewBeforeEndMs = 5 * minuteMs
/** For a provider that does not say how long a token lasts. */
const lifetimeMsDefault = hourMs

export function accessTokensOf(options: {
  client: OAuthClient
  refreshToken?: RefreshToken | undefined
  runtime: Pick<Runtime, 'monotonicMs' | 'wallMs'>
  post?: PostForm
}): AccessTokens {
  const { client, refreshToken, runtime, post = postByFetch } = options
  let latest: AccessToken | undefined

  return {
    async current() {
      const nowMs = runtime.monotonicMs()
      if (latest !== undefined && nowMs < latest.renewAtMs) return latest
      latest = undefined
      const form = formOf(client, refreshToken?.read(), runtime.wallMs())
      const answer = await request(client.tokenUrl, form, post).catch((error: unknown) => {
        if (error instanceof Error && 'code' in error && error.code === 'invalid_grant')
          refreshToken?.forget()
        throw error
      })
      if (answer.refreshToken !== undefined) refreshToken?.write(answer.refreshToken)
      const { lifetimeMs } = answer
      latest = {
        text: answer.accessToken,
        renewAtMs: nowMs + lifetimeMs - Math.min(renewBeforeEndMs, lifetimeMs / 4),
      }
      return latest
    },
    forget() {
      latest = undefined
    },
  }
}

type Answer = { accessToken: string; lifetimeMs: number; refreshToken?: string }

/** One request, with the client's own refresh token if it has one. */
export const requestToken = (client: OAuthClient, nowMs: number, post: PostForm): Promise<Answer> =>
  request(client.tokenUrl, formOf(client, client.refreshToken, nowMs), post)

function formOf(
  client: OAuthClient,
  refreshToken: string | undefined,
  nowMs: number,
): Record<string, string> {
  const { tokenUrl, id, secret, scope, delegation } = client
  if (delegation !== undefined) {
    const iat = Math.floor(nowMs / secondMs)
    const claims = { iss: id, sub: delegation.user, scope, aud: tokenUrl, iat, exp: iat + hourMs / secondMs }
    const signed = [{ alg: 'RS256', typ: 'JWT' }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.')
    const signature = sign('sha256', Buffer.from(signed), delegation.key).toString('base64url')
    return { grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer', assertion: `${signed}.${signature}` }
  }
  return {
    client_id: id,
    ...(secret === undefined ? {} : { client_secret: secret }),
    ...(scope === undefined ? {} : { scope }),
    ...(refreshToken === undefined
      ? { grant_type: 'client_credentials' }
      : { grant_type: 'refresh_token', refresh_token: refreshToken }),
  }
}

async function request(tokenUrl: string, form: Record<string, string>, post: PostForm): Promise<Answer> {
  const { host } = new URL(tokenUrl)
  const signal = AbortSignal.timeout(answerMsMax)
  const { status, body: text } = await post(tokenUrl, form, signal).catch((error: unknown) => {
    throw new Error(`no access token from ${host}: ${causeMessage(error)}`, { cause: error })
  })
  const body = fieldsOf(text)
  if (status !== 200 || typeof body.access_token !== 'string') throw refusal(host, status, body)
  // Some providers send the number as a string.
  const lifetimeMs = Number(body.expires_in) * secondMs
  return {
    accessToken: body.access_token,
    lifetimeMs: lifetimeMs > 0 ? lifetimeMs : lifetimeMsDefault,
    ...(typeof body.refresh_token === 'string' ? { refreshToken: body.refresh_token } : {}),
  }
}

const postByFetch: PostForm = async (url, form, signal) => {
  const response = await fetch(url, {
    method: 'POST',
    body: new URLSearchParams(form),
    redirect: 'error',
    signal,
  })
  return { status: response.status, body: await response.text().catch(() => '') }
}

function fieldsOf(json: string): Partial<Record<string, unknown>> {
  try {
    return { ...JSON.parse(json) }
  } catch {
    return {}
  }
}

/** Explanations of the most common errors, matched by Microsoft's codes and Google's messages. */
const meanings: readonly (readonly [RegExp, string])[] = [
  [/\bAADSTS7000222\b/, 'the client secret has expired'],
  [/\bAADSTS7000215\b/, "the client secret is wrong; use the secret's value, not its ID"],
  [/\bAADSTS(700082|70008|50173)\b|expired or revoked/, 'the refresh token has expired or was revoked'],
  [/Invalid JWT Signature/i, "the service account's key was deleted or has expired"],
  [
    /unauthorized to retrieve access tokens/,
    'the service account lacks domain-wide delegation for this scope',
  ],
]

/** RFC 6749 §5.2. Microsoft puts the reason on the first line, and adds lines for its own support staff. */
function refusal(
  host: string,
  status: number,
  { error, error_description: description }: Record<string, unknown>,
) {
  const text = [error, String(description ?? '').split(/[\r\n]/, 1)[0]].filter(Boolean).join(': ')
  const meaning = meanings.find(([pattern]) => pattern.test(text))?.[1]
  const providerError = printable(text) || `HTTP ${status}`
  const reason = meaning === undefined ? providerError : `${meaning} (${providerError})`
  const message = `no access token from ${host}: ${reason}`
  // imapflow's flag for a rejected login, which means that retrying soon is pointless.
  return Object.assign(new Error(message), {
    code: error,
    authenticationFailed: status === 400 || status === 401,
  })
}
