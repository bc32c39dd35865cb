/** The session cookie that replaces the API key in a browser, and the origin check for such requests. */
import type { IncomingHttpHeaders } from 'node:http'
import { MailscoutError } from '../../../common/errors.ts'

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
