/** Reads MAILSCOUT_RELAY: the outside mail account through which a probe submits its test messages. */
import { isIP } from 'node:net'
import { domainToASCII } from 'node:url'
import { isHostName } from '../../common/smtp/mx.ts'

export type RelayAccount = {
  host: string
  port: number
  /** The certificate is verified in both cases. */
  tls: 'implicit' | 'starttls'
  /** Absent for a relay that knows the probe by its IP address. */
  login?: { user: string; password: string }
  /** The authorities to trust instead of those of the runtime (PEM). */
  ca?: string
}

export type RelayConfig = RelayAccount & {
  /** Relayed test messages for one customer. */
  perHour: number
}

const forms =
  'must be smtps://USER:PASSWORD@HOST[:465] or, for STARTTLS, smtp://USER:PASSWORD@HOST[:587] ' +
  '(with / ? # and % in the password percent-encoded)'

/** The text holds a password, which no message repeats. */
export function parseRelay(text: string): RelayAccount {
  const url = URL.parse(text)
  if (url === null || !/^smtps?:$/.test(url.protocol)) throw new Error(forms)
  // What follows the host is usually the rest of a password.
  if (url.pathname.length > 1 || url.search !== '' || url.hash !== '') throw new Error(forms)
  const named = decoded(url.hostname).replace(/^\[(.*)\]$|\.$/, '$1')
  const host = isIP(named) === 0 ? domainToASCII(named) : named
  if (isIP(host) === 0 && !isHostName(host)) throw new Error(forms)
  const [user, password] = [decoded(url.username), decoded(url.password)]
  if ((user === '') !== (password === '')) throw new Error(`${forms}: the user or the password is missing`)
  const isImplicit = url.protocol === 'smtps:'
  const port = url.port === '' ? (isImplicit ? 465 : 587) : Number(url.port)
  // Either mix-up would only show as a timeout.
  if (port === (isImplicit ? 587 : 465))
    throw new Error(`must start with ${isImplicit ? 'smtp' : 'smtps'}:// for port ${port}`)
  return { host, port, tls: isImplicit ? 'implicit' : 'starttls', ...(user && { login: { user, password } }) }
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    throw new Error(`${forms}: invalid percent-encoding`)
  }
}
