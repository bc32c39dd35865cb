/** MAILSCOUT_HOST_NAME: the name for which Mailscout gets its own certificate. */
import { isIP } from 'node:net'
import { domainToASCII } from 'node:url'
import { unquoted } from '../../common/typed.ts'

const label = /^[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/
const lengthMax = 253

/** In lowercase ASCII, without a trailing dot. The error's message completes the sentence "NAME …". */
export function parseHostName(text: string): string {
  const typed = unquoted(text.trim()).trim()
  const refusal = (cause: string) =>
    new Error(`must be a DNS name like mailscout.example, but ${JSON.stringify(typed)} ${cause}`)
  const host = typed.replace(/^https?:\/\//i, '').replace(/\/+$/, '')
  if (host === '') throw refusal('is empty')
  if (host.includes('://')) throw refusal('is not an https:// address')
  if (/[/?#\\]/.test(host)) throw refusal('has a path, which needs a reverse proxy')
  if (host.includes('@')) throw refusal('has an @')
  if (host.includes('*')) throw refusal('is a wildcard')
  if (/[\s,;]/.test(host)) throw refusal('has a space or is a list')
  const bare = host.replace(/:\d*$/, '')
  // This also turns other notations of an IPv4 address into the usual one.
  const name = domainToASCII(bare).replace(/\.$/, '')
  if (isIP(host) !== 0 || isIP(name) !== 0 || host.startsWith('[')) throw refusal('is an IP address')
  if (bare !== host) throw refusal('has a port')
  if (name.length > lengthMax) throw refusal(`is longer than ${lengthMax} characters`)
  if (!name.split('.').every((one) => label.test(one)))
    throw refusal('is not made of letters, digits and hyphens between single dots')
  if (!name.includes('.')) throw refusal('has no domain')
  return name
}
