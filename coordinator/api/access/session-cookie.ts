/** The session cookie that replaces the API key in a browser, and the origin check for such requests. */
import type { IncomingHttpHeaders } from 'node:http'
import { MailscoutError } from '../../../common/errors.ts'
import { hashKey } from '../../manage/access/api-keys.ts'

/** Browsers share cookies between the ports of a host, so each installation uses its own cookie name. */
const nameOf = (rootKid: string): string => `mailscout_${rootKid.slice(0, 8)}`

export const readCookie = (rootKid: string, { cookie = '' }: IncomingHttpHeaders): string | undefined =>
  new RegExp(`(?:^|; *)${nameOf(rootKid)}=([\\w-]+)`).exec(cookie)?.[1]

/** Without a Path, the cookie applies to the directory of /session, wherever a proxy has mounted it. */
function cookieOf(pair: string, origin: string, lastsS: number, sameSite: 'Strict' | 'Lax'): string {
  const secure = origin.startsWith('https:') ? '; Secure' : ''
  return `${pair}; Max-Age=${lastsS}; HttpOnly; SameSite=${sameSite}${secure}`
}

export const writeCookie = (rootKid: string, origin: string, token: string, lastsS: number): string =>
  cookieOf(`${nameOf(rootKid)}=${token}`, origin, lastsS, 'Strict')

export const readAttemptCookie = (rootKid: string, { cookie = '' }: IncomingHttpHeaders): string =>
  new RegExp(`(?:^|; *)${nameOf(rootKid)}_sso=([\\w.-]+)`).exec(cookie)?.[1] ?? ''

/** For a single sign-on in progress. It is Lax as the browser returns from the provider's site. */
export const writeAttemptCookie = (rootKid: string, origin: string, value: string, lastsS: number): string =>
  cookieOf(`${nameOf(rootKid)}_sso=${value}`, origin, lastsS, 'Lax')

/** One for each address, so that people can share a browser. */
const browserCookieName = (rootKid: string, email: string): string =>
  `${nameOf(rootKid)}_known_${hashKey(email).slice(0, 8)}`

export const readBrowserCookie = (
  rootKid: string,
  email: string,
  { cookie = '' }: IncomingHttpHeaders,
): string => new RegExp(`(?:^|; *)${browserCookieName(rootKid, email)}=([\\w.-]+)`).exec(cookie)?.[1] ?? ''

/** Marks a browser in which this address has signed in. It outlasts the session. */
export const writeBrowserCookie = (rootKid: string, origin: string, email: string, proof: string): string =>
  cookieOf(`${browserCookieName(rootKid, email)}=${proof}`, origin, 365 * 86_400, 'Strict')

/**
 * SameSite alone would allow other hosts of the same domain. Browsers send Sec-Fetch-Site only over https,
 * but always send Origin. Throws FORBIDDEN.
 */
export function requireOwnOrigin(headers: IncomingHttpHeaders, publicUrl: string): void {
  const { origin = '', host, 'sec-fetch-site': site } = headers
  const own = [`http://${host}`, `https://${host}`, new URL(publicUrl).origin]
  if (site === undefined ? own.includes(origin) : site === 'same-origin') return
  throw new MailscoutError(
    'FORBIDDEN',
    'A session can only make changes from the dashboard. Behind a proxy, set the public URL to its address',
  )
}
