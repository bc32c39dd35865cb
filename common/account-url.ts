/**
 * Parses the login and TLS options in a mail account URL (such as MAILSCOUT_INBOX). The URL
 * contains secrets, so error messages never quote it.
 */

import { readFileSync } from 'node:fs'
import type { TlsChoices } from './dialogue/tls-options.ts'
import { isOAuthUrl, type MailServer } from './dialogue/tls-policy.ts'
import { isSystemError, plainMessage } from './host/failure.ts'
import type { OAuthClient } from './oauth.ts'
import { google, oauthPreset } from './oauth-presets.ts'
import { readCertificates } from './pem.ts'

const oauthOptions = ['client_id', 'client_secret', 'refresh_token', 'tenant', 'token_url', 'scope'] as const
export const accountOptions = [...oauthOptions, 'tls', 'verify_tls', 'ca', 'ca_file', 'legacy_tls'] as const
type AccountOptions = Partial<Record<(typeof accountOptions)[number], string>>

export type AccountLogin<OAuth = OAuthClient> = { user: string } & (
  | { password: string; oauth?: never }
  | { oauth: OAuth; password?: never }
)

/**
 * Returns undefined if the URL has no login. `userScope` is the scope to request from Microsoft with a
 * refresh token. Without one, the application requests everything an administrator has granted it.
 */
export function loginOf(
  url: URL,
  host: string,
  options: AccountOptions,
  userScope: string,
): AccountLogin | undefined {
  const user = decoded(url.username)
  const password = decoded(url.password)
  if (oauthOptions.some((name) => options[name] !== undefined)) {
    if (user !== '' && password === '') return { user, oauth: oauthClient(options, host, userScope) }
    throw new Error(`must have a user and no password when client_id= is set: ${url.protocol}//USER@HOST/?…`)
  }
  return user === '' || password === '' ? undefined : { user, password }
}

/** A scheme like `imaps:` means implicit TLS, and one like `imap:` STARTTLS. */
export function tlsChoicesOf(
  { protocol }: URL,
  options: AccountOptions,
): TlsChoices & Pick<MailServer, 'tls' | 'verify_tls'> {
  const { ca, ca_file } = options
  const modes = protocol.endsWith('s:') ? (['implicit'] as const) : (['starttls', 'none'] as const)
  const tls = modes.find((mode) => mode === (options.tls?.toLowerCase() ?? modes[0]))
  if (tls === undefined) throw new Error(`must have ${modes.join(' or ')} as its tls= with ${protocol}//`)
  if (ca !== undefined && ca_file !== undefined) throw new Error('must have either ca= or ca_file=, not both')
  return {
    tls,
    ...(flagOf(options, 'verify_tls') === false && { verify_tls: false }),
    ...(ca !== undefined && { ca: readCaText(ca) }),
    ...(ca_file !== undefined && { ca: readCaFile(ca_file) }),
    ...(flagOf(options, 'legacy_tls') && { legacy_tls: true }),
  }
}

function flagOf(options: AccountOptions, name: 'verify_tls' | 'legacy_tls'): boolean | undefined {
  const text = options[name]?.toLowerCase()
  if (text === undefined) return undefined
  if (text === 'true' || text === 'false') return text === 'true'
  throw new Error(`must have true or false as its ${name}=`)
}

function readCaText(text: string): string {
  try {
    return readCertificates(text)
  } catch {
    throw new Error('must have a certificate in PEM format as its ca=')
  }
}

function readCaFile(path: string): string {
  try {
    return readCertificates(readFileSync(path))
  } catch (error) {
    const why = isSystemError(error) ? `. ${plainMessage(error)}` : ''
    throw new Error(`has ca_file=${path}, which is not a certificate file that this user can read${why}`)
  }
}

function oauthClient(options: AccountOptions, host: string, userScope: string): OAuthClient {
  const { client_id: id, client_secret: secret, refresh_token: refreshToken, tenant } = options
  if (id === undefined) throw new Error('has no client_id=, which OAuth needs')
  if (secret === undefined && refreshToken === undefined)
    throw new Error('needs client_secret= or refresh_token= in addition to client_id=')
  if (google.hosts.test(host) && refreshToken === undefined)
    throw new Error('needs refresh_token=: Google does not grant mailbox access with client_secret= alone')
  const preset = oauthPreset(tenant, host, refreshToken !== undefined)
  const scope = options.scope ?? (preset.scope && refreshToken !== undefined ? userScope : preset.scope)
  return {
    tokenUrl: tokenUrlOf(options.token_url, preset.tokenUrl),
    id,
    ...(secret === undefined ? {} : { secret }),
    ...(refreshToken === undefined ? {} : { refreshToken }),
    ...(scope === undefined ? {} : { scope }),
  }
}

function tokenUrlOf(given: string | undefined, preset: string | undefined): string {
  if (given !== undefined) {
    const url = URL.parse(given)
    if (url !== null && isOAuthUrl(url) && url.username + url.password === '') return given
    throw new Error('must have an https:// address, without user and password, as its token_url=')
  }
  if (preset !== undefined) return preset
  throw new Error('needs a tenant= for Exchange Online, or the token_url= of another provider')
}

/** Parses a percent-encoded query string. A plus sign is kept, because secrets contain it. */
export function optionsOf<Name extends string>(
  url: URL,
  known: readonly Name[],
): Partial<Record<Name, string>> {
  const pairs = url.search
    .slice(1)
    .split('&')
    .filter((pair) => pair !== '')
    .map((pair) => [pair.split('=', 1)[0] ?? '', decoded(pair.slice(pair.indexOf('=') + 1))] as const)
  if (!pairs.every(([name, value]) => known.some((one) => one === name) && value !== ''))
    throw new Error(`may have these options, each with a value: ${known.join('=, ')}=`)
  return Object.fromEntries(pairs) as Partial<Record<Name, string>>
}

export function decoded(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    throw new Error('has invalid percent-encoding: write % as %25')
  }
}
