import { unquoted } from '../../common/typed.ts'
import { brokenLoginError, hasBrokenLogin } from '../../common/url-login.ts'
import type { Field } from './channel.ts'

/** Strips the angle brackets that mail and chat clients put around a copied URL. */
export function readUrl(typed: string, where = { pathMayHaveAt: true }): URL {
  const text = unquoted(typed).replace(/^<(.*)>$/, '$1')
  if (hasBrokenLogin(text, where)) throw new Error(brokenLoginError)
  if (!/^https?:\/\/[^\s/]\S*$/i.test(text) || !URL.canParse(text))
    throw new Error('must be a URL that starts with https:// or http://')
  const url = new URL(text)
  // RFC 1035 §2.3.4. The URL parser accepts empty and overlong labels.
  if (url.port === '0' || /^\.|\.\.|[^.]{64}|.{255}/.test(url.hostname))
    throw new Error('must have a valid host name and port')
  url.hash = ''
  return url
}

/** A URL that is itself a credential: anyone who has it can post. */
export const secretUrl = (title: string, description: string, example: string): Field => ({
  title,
  description,
  example,
  secret: true,
  read: (typed) => readUrl(typed).href,
})

export function readServerUrl(typed: string): string {
  const { origin, pathname, search, username, password } = readUrl(typed)
  if (search + username + password !== '') throw new Error('must have no query and no login')
  return origin + pathname.replace(/\/+$/, '')
}

/** Overrides the provider's default server. */
export const serverUrl = (description: string, example: string): Field => ({
  title: 'API server',
  description,
  example,
  optional: true,
  read: readServerUrl,
})

/** `rule` completes "must be …". */
export const matching =
  (pattern: RegExp, rule: string) =>
  (typed: string): string => {
    const text = unquoted(typed)
    if (pattern.test(text)) return text
    throw new Error(`must be ${rule}`)
  }
