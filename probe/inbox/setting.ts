/** Parses MAILSCOUT_INBOX: a URL that says where replies arrive and how to read them. */

import { accountOptions, decoded, loginOf, optionsOf, tlsChoicesOf } from '../../common/account-url.ts'
import type { TlsChoices } from '../../common/dialogue/tls-options.ts'
import type { MailServer } from '../../common/dialogue/tls-policy.ts'
import { brokenLoginError, hasBrokenLogin } from '../../common/url-login.ts'
import type { ProbeLogin } from '../relay/setting.ts'
import type { Guard } from './allowed-address.ts'

export type InboxConfig =
  /** The probe's own listener for returned mail. `certificate` and `key` are files. */
  | { kind: 'smtp'; host: string; port: number; tls?: { certificate: string; key: string } }
  /** A mailbox at a mail provider. */
  | ({
      kind: 'imap'
      mailbox: string
      /** A spam folder besides the usual ones. False: none is read. */
      junk?: string | false
      /** Set for a mailbox that the coordinator has named. */
      guard?: Guard
    } & MailServer &
      ProbeLogin &
      TlsChoices)

const forms =
  'must be smtp://ADDRESS:PORT, imaps://USER:PASSWORD@HOST[:PORT]/MAILBOX or imap://… ' +
  '(the password percent-encoded)'

/** The text may contain secrets, so error messages never quote it. */
export function parseInbox(text: string): InboxConfig {
  if (hasBrokenLogin(text, { pathMayHaveAt: true })) throw new Error(brokenLoginError)
  if (!URL.canParse(text)) throw new Error(forms)
  const url = new URL(text)
  const host = url.hostname.replace(/^\[(.*)\]$|\.$/, '$1')
  if (host === '') throw new Error(forms)
  if (url.protocol === 'smtp:') return smtpInbox(url, host)
  if (url.protocol !== 'imap:' && url.protocol !== 'imaps:') throw new Error(forms)
  return imapInbox(url, host)
}

function smtpInbox(url: URL, host: string): InboxConfig {
  const { certificate, key = certificate } = optionsOf(url, ['certificate', 'key'])
  const place = { kind: 'smtp' as const, host, port: url.port === '' ? 25 : Number(url.port) }
  if (certificate !== undefined && key !== undefined) return { ...place, tls: { certificate, key } }
  if (key !== undefined) throw new Error('has key= without certificate=')
  return place
}

const userScope = 'https://outlook.office.com/IMAP.AccessAsUser.All offline_access'

function imapInbox(url: URL, host: string): InboxConfig {
  const { junk, ...options } = optionsOf(url, ['junk', ...accountOptions])
  const login = loginOf(url, host, options, userScope)
  if (login === undefined) throw new Error(`${forms}: user and password are missing`)
  return {
    kind: 'imap',
    host,
    port: url.port === '' ? (url.protocol === 'imaps:' ? 993 : 143) : Number(url.port),
    mailbox: decoded(url.pathname.replace(/^\//, '')) || 'INBOX',
    ...(junk === undefined ? {} : { junk: junk.toLowerCase() !== 'off' && junk }),
    ...tlsChoicesOf(url, options),
    ...login,
  }
}
