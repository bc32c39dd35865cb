/** Handles a URL that was pasted into a field for a mail server's host. */
import { readServer } from '../../../common/typed.ts'

/** A password may contain a slash, so any @ in a mail URL counts. A web URL may have one in its path. */
export const includesLogin = (text: string): boolean =>
  /^https?:\/\//i.test(text) ? /^\w+:\/\/[^/?#]*@/.test(text) : /^\w+:\/\/.*@/.test(text)

/**
 * Like `readServer`, but also drops a URL's path, and the port of a web URL, which is not a mail port. A URL
 * with a login is left for the schema to reject, because the test would otherwise silently skip the login.
 */
export function readPastedHost(text: string): { host: string; port?: number } {
  if (includesLogin(text)) return { host: text }
  const [, scheme = '', authority] = /^((?:http|smtp|imap|pop3?)s?):\/\/([^/?#]+)/i.exec(text) ?? []
  const server = readServer(authority ?? text)
  return /^http/i.test(scheme) ? { host: server.host } : server
}

const label = '(?!-)[a-z0-9-]{1,63}(?<!-)'
/** The last label must contain a letter, which rules out IP addresses. */
export const domainPattern = `(${label}\\.)+(?=[0-9-]*[a-z])${label}`
