/**
 * Normalizes what a person typed or pasted, in settings and requests. Stray whitespace, capitals and quotes
 * make no difference. Input that is already correct is unchanged.
 */
import { isIP } from 'node:net'
import { domainToASCII } from 'node:url'

/** Whitespace and invisible characters, which come with text pasted from a chat, address book or table. */
const invisible = '\\s\\u00ad\\u200b-\\u200f\\u202a-\\u202e\\u2060-\\u2069\\ufeff'
/** The lookbehind starts a match only where a run begins; otherwise a long run would take quadratic time. */
const invisibleAtEnds = new RegExp(`^[${invisible}]+|(?<![${invisible}])[${invisible}]+$`, 'g')
/** A tab, a line break or several spaces inside the text. A single space of any kind is kept. */
const innerBreaks = /\s*[\t-\r\u0085\u2028\u2029]\s*|\s{2,}/g

export const oneLine = (text: string): string =>
  text.normalize('NFC').replace(invisibleAtEnds, '').replace(innerBreaks, ' ')

/** Removes surrounding quotes, which some readers of .env files keep. */
export const unquoted = (text: string): string =>
  /^(["'])((?:(?!\1).)*)\1$/s.exec(text.trim())?.[2]?.trim() ?? text.trim()

/** NFKC, because Japanese and Chinese keyboards type full-width forms of letters and symbols. */
const plain = (text: string): string => unquoted(oneLine(text.normalize('NFKC')))

/** The address in `Name <address>`. If the name holds another address, the text is a list and stays whole. */
function withoutName(text: string): string {
  const [, name = '', address = text] = /^([^<>]*)<([^<>]*)>$/.exec(text) ?? []
  const words = name.replace(/^\s*"[^"]*"\s*$/, '').split(/[\s,;'"()]+/)
  const isOther = (word: string) => /^.+@./.test(word) && word.toLowerCase() !== address.trim().toLowerCase()
  return words.some(isOther) ? text : address
}

/** Turns `Scout <scout@Acme.example>` or `mailto:scout@acme.example.` into `scout@acme.example`. */
export function readMailbox(text: string): string {
  const copied = plain(text).replace(/(?<![\s;,.])[\s;,.]+$/, '')
  const address = withoutName(copied)
    .trim()
    .replace(/^mailto:/i, '')
    .replace(/^([^@]*@[^?]*)\?[^@]*$/, '$1')
    .replace(/\.$/, '')
  const at = address.lastIndexOf('@')
  const domain = inAscii(address.slice(at + 1)).toLowerCase()
  return address.slice(0, at + 1) + domain.replace(/^\[(?:ipv6:)?(?=[^\]]*:)/, '[IPv6:')
}

/** RFC 1035 §2.3.4. Punycode takes quadratic time, so longer text is not converted. */
const domainLengthMax = 255

/** Converts `zürich.example` to xn--zrich-kva.example, the form that DNS and mail servers use. */
const inAscii = (domain: string): string =>
  domain.length <= domainLengthMax && foreignLetter.test(domain) && !/[\s\p{Cc}]/u.test(domain)
    ? domainToASCII(domain) || domain
    : domain

const foreignLetter = /(?![A-Za-z])\p{L}/u

/** Why this mail address cannot be used; completes the sentence "FIELD …". */
export function mailboxError(address: string): string {
  const example = 'like scout@acme.example'
  if (!/^[^@\s,;]+@[^@\s,;]+$/.test(address)) return `must be one mail address, ${example}`
  const [local = '', domain = ''] = address.split('@')
  const bare = bareAddressError(address)
  if (bare !== undefined) return bare
  const letter = foreignLetter.exec(local)?.[0]
  if (letter === undefined) return domainError(domain) ?? `must be an ASCII mail address, ${example}`
  return `has "${letter}" before the @, which not every mail server accepts: use an ASCII address, ${example}`
}

/** The error for an address like `scout@192.0.2.1`. Undefined if a domain or brackets follow the @. */
export function bareAddressError(address: string): string | undefined {
  const [local = '', domain = ''] = address.split('@')
  const version = isIP(domain)
  return version === 0
    ? undefined
    : `needs its IP address in brackets: ${local}@[${version === 6 ? 'IPv6:' : ''}${domain}]`
}

/** What is wrong with a domain that is not in its ASCII form; undefined if it is. */
export function domainError(domain: string): string | undefined {
  const letter = foreignLetter.exec(domain)?.[0]
  return (
    letter && `has "${letter}" in its domain: write the domain in its ASCII form, like xn--zrich-kva.example`
  )
}

/** Reads `smtp://MX.acme.example.:2525/` or `[2001:db8::1]:25`. The port is optional. */
export function readServer(text: string): { host: string; port?: number } {
  const server = plain(text).replace(/^(?:smtp|imap|pop3?)s?:\/\/([^/]*)\/?$/i, '$1')
  // The first use of `isIP` compiles a large pattern, which costs a responder 5 % of its run.
  const isIpv6 = server.includes(':') && isIP(server) === 6
  const parts = isIpv6 ? null : /^(?:\[([0-9a-f:.]+)\]|([^:[\]]+))(?::(\d{1,5}))?$/i.exec(server)
  const host = inAscii(parts?.[1] ?? parts?.[2] ?? server)
    .toLowerCase()
    .replace(/(?<=.)\.$/, '')
  return parts?.[3] === undefined ? { host } : { host, port: Number(parts[3]) }
}
