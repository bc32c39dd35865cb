/** Reads MAILSCOUT_INBOX: one address that says where returned mail arrives, and how to get at it. */
import type { OAuthClient } from '../../common/oauth.ts'

export type InboxConfig =
  /** The probe's own listener for returned mail. `certificate` and `key` are files. */
  | { kind: 'smtp'; host: string; port: number; tls?: { certificate: string; key: string } }
  /** A mailbox at a mail provider; `secure` is TLS from the first byte. */
  | ({
      kind: 'imap'
      host: string
      port: number
      secure: boolean
      user: string
      mailbox: string
      /** The folder for junk; by default the one that the server marks as such. */
      junk?: string | false
    } & ({ password: string; oauth?: never } | { oauth: OAuthClient; password?: never }))

const forms =
  'must be smtp://ADDRESS:PORT, imaps://USER:PASSWORD@HOST[:PORT]/MAILBOX or imap://… ' +
  '(the password percent-encoded)'

/** The text may hold secrets, which no message repeats. */
export function parseInbox(text: string): InboxConfig {
  if (!URL.canParse(text)) throw new Error(forms)
  const url = new URL(text)
  const host = url.hostname.replace(/^\[(.*)\]$|\.$/, '$1')
  if (host === '') throw new Error(forms)
  if (url.protocol === 'smtp:') return ownInbox(url, host)
  if (url.protocol !== 'imap:' && url.protocol !== 'imaps:') throw new Error(forms)
  return mailboxElsewhere(url, host)
}

function ownInbox(url: URL, host: string): InboxConfig {
  const { certificate, key = certificate } = optionsOf(url, ['certificate', 'key'])
  const place = { kind: 'smtp' as const, host, port: url.port === '' ? 25 : Number(url.port) }
  if (certificate !== undefined && key !== undefined) return { ...place, tls: { certificate, key } }
  if (key !== undefined) throw new Error('has key= without certificate=')
  return place
}

const oauthOptions = ['client_id', 'client_secret', 'refresh_token', 'tenant', 'token_url', 'scope'] as const
type OAuthOptions = Partial<Record<(typeof oauthOptions)[number], string>>

function mailboxElsewhere(url: URL, host: string): InboxConfig {
  const { junk, ...oauth } = optionsOf(url, ['junk', ...oauthOptions])
  const secure = url.protocol === 'imaps:'
  const user = decoded(url.username)
  const password = decoded(url.password)
  const place = {
    kind: 'imap' as const,
    host,
    port: url.port === '' ? (secure ? 993 : 143) : Number(url.port),
    secure,
    user,
    mailbox: decoded(url.pathname.replace(/^\//, '')) || 'INBOX',
    ...(junk === undefined ? {} : { junk: junk.toLowerCase() !== 'off' && junk }),
  }
  if (Object.keys(oauth).length === 0) {
    if (user === '' || password === '') throw new Error(`${forms}: user and password are missing`)
    return { ...place, password }
  }
  if (user === '' || password !== '')
    throw new Error('must have a user and no password when client_id= is set: imaps://USER@HOST/MAILBOX?…')
  return { ...place, oauth: oauthClient(oauth, host) }
}

const google = { host: /(^|\.)(gmail|googlemail)\.com$/, tokenUrl: 'https://oauth2.googleapis.com/token' }
/**
 * An application asks for all that an administrator has granted it; for a user it asks for the mailbox alone.
 */
const microsoftScopes = {
  application: 'https://outlook.office365.com/.default',
  user: 'https://outlook.office.com/IMAP.AccessAsUser.All offline_access',
}

function oauthClient(options: OAuthOptions, host: string): OAuthClient {
  const { client_id: id, client_secret: secret, refresh_token: refreshToken, tenant } = options
  if (id === undefined) throw new Error('has no client_id=, which OAuth needs')
  if (secret === undefined && refreshToken === undefined)
    throw new Error('needs client_secret= or refresh_token= in addition to client_id=')
  const isGoogle = google.host.test(host)
  if (isGoogle && refreshToken === undefined)
    throw new Error('needs refresh_token=: Google does not grant mailbox access with client_secret= alone')
  const scope =
    options.scope ??
    (tenant === undefined ? undefined : microsoftScopes[refreshToken === undefined ? 'application' : 'user'])
  return {
    tokenUrl: tokenUrlOf(options, isGoogle),
    id,
    ...(secret === undefined ? {} : { secret }),
    ...(refreshToken === undefined ? {} : { refreshToken }),
    ...(scope === undefined ? {} : { scope }),
  }
}

function tokenUrlOf({ tenant, token_url: given }: OAuthOptions, isGoogle: boolean): string {
  if (given !== undefined) {
    const { protocol, username, password } = URL.canParse(given) ? new URL(given) : {}
    if (protocol === 'https:' && username === '' && password === '') return given
    throw new Error('must have an https:// address, without user and password, as its token_url=')
  }
  if (tenant !== undefined)
    return `https://login.microsoftonline.com/${encodeURIComponent(tenant)}/oauth2/v2.0/token`
  if (isGoogle) return google.tokenUrl
  throw new Error('needs a tenant= for Exchange Online, or the token_url= of another provider')
}

/** `?name=value&…`, percent-encoded. A plus sign stays one: secrets have them. */
function optionsOf<Name extends string>(url: URL, known: readonly Name[]): Partial<Record<Name, string>> {
  const pairs = url.search
    .slice(1)
    .split('&')
    .filter((pair) => pair !== '')
    .map((pair) => [pair.split('=', 1)[0] ?? '', decoded(pair.slice(pair.indexOf('=') + 1))] as const)
  if (!pairs.every(([name, value]) => known.some((one) => one === name) && value !== ''))
    throw new Error(`may have these options, each with a value: ${known.join('=, ')}=`)
  return Object.fromEntries(pairs) as Partial<Record<Name, string>>
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    throw new Error(`${forms}: invalid percent-encoding`)
  }
}
