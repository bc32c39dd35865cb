/** Reads the URL of an account that submits mail: MAILSCOUT_RELAY and MAILSCOUT_SMTP. */

import { isIP } from 'node:net'
import { domainToASCII } from 'node:url'
import {
  type AccountLogin,
  accountOptions,
  decoded,
  loginOf,
  optionsOf,
  tlsChoicesOf,
} from './account-url.ts'
import type { TlsChoices } from './dialogue/tls-options.ts'
import type { MailServer } from './dialogue/tls-policy.ts'
import { isHostName } from './smtp/mx.ts'
import { brokenLoginError, hasBrokenLogin } from './url-login.ts'

export type SmtpUrl = MailServer &
  TlsChoices & {
    /** Absent for a server that authorizes clients by their IP address. */
    login?: AccountLogin
  }

const forms =
  'must be smtps://USER:PASSWORD@HOST[:465] or, for STARTTLS, smtp://USER:PASSWORD@HOST[:587] ' +
  '(with / ? # and % in the password percent-encoded)'

const userScope = 'https://outlook.office.com/SMTP.Send offline_access'

/** The text contains a password, so error messages never quote it. */
export function parseSmtpUrl(text: string): SmtpUrl {
  if (hasBrokenLogin(text, { pathMayHaveAt: false })) throw new Error(brokenLoginError)
  const url = URL.parse(text)
  if (url === null || !/^smtps?:$/.test(url.protocol)) throw new Error(forms)
  // A path or fragment is usually the rest of a password that was not percent-encoded.
  if (url.pathname.length > 1 || url.hash !== '') throw new Error(forms)
  const named = decoded(url.hostname).replace(/^\[(.*)\]$|\.$/, '$1')
  const host = isIP(named) === 0 ? domainToASCII(named) : named
  if (isIP(host) === 0 && !isHostName(host)) throw new Error(forms)
  const options = optionsOf(url, accountOptions)
  const login = loginOf(url, host, options, userScope)
  if (login === undefined && url.username + url.password !== '')
    throw new Error(`${forms}: the user or the password is missing`)
  const isImplicit = url.protocol === 'smtps:'
  const port = url.port === '' ? (isImplicit ? 465 : 587) : Number(url.port)
  // Either mix-up would only show as a timeout.
  if (port === (isImplicit ? 587 : 465))
    throw new Error(`must start with ${isImplicit ? 'smtp' : 'smtps'}:// for port ${port}`)
  return { host, port, ...tlsChoicesOf(url, options), ...(login && { login }) }
}
