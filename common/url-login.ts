/**
 * Recognizes a URL whose password has an unencoded / ? or #. That ends the authority early (RFC 3986 §3.2),
 * so the URL is either invalid or leads to a host that is really a part of the login.
 */

/** Completes the sentence "FIELD …". It quotes nothing, because any part of the URL may be the password. */
export const brokenLoginError =
  'must have its user and password percent-encoded: write / as %2F, ? as %3F, # as %23 and \\ as %5C'

/** `pathMayHaveAt`: true for webhooks and mailboxes, where an @ after the host can be intended. */
export function hasBrokenLogin(url: string, { pathMayHaveAt }: { pathMayHaveAt: boolean }): boolean {
  const [, authority = '', path = '', query = '', fragment = ''] =
    /^[a-z]+:\/\/([^/?#]*)([^?#]*)([^#]*)(.*)$/is.exec(url) ?? []
  const hasPassword = authority.replace(/^\[[^\]]*\]/, '').includes(':')
  if (!hasPassword) return false
  const isAtLate = `${path}${query}${fragment}`.includes('@')
  // In http and https URLs, a backslash counts as a slash.
  if (!URL.canParse(url)) return isAtLate || /^[^\\]*\\.*@/.test(authority)
  if (authority.endsWith(':')) return isAtLate
  const [firstName = ''] = query.split('=', 1)
  return `${pathMayHaveAt ? '' : path}${firstName}${fragment}`.includes('@')
}
