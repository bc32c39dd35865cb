/** Every header value that we write passes through here, which prevents header injection. */
import { MailscoutError } from '../errors.ts'

/** RFC 5322 §2.1.1: a line should keep to 78 characters and must keep to 998. */
const lineCharsMax = 998
const foldAtChars = 76
/** RFC 2047 §2: an encoded word has at most 75 characters, `=?utf-8?B??=` included. */
const encodedWordBytesMax = 45
const addressCharsMax = 254
const localPartCharsMax = 64

// `!`, `%`, `|` and the backtick are atext in RFC 5322, but old mail systems use them to route or execute.
const localPartPattern =
  /^[A-Za-z0-9_#$&'*+/=?^{}~][A-Za-z0-9_#$&'*+/=?^{}~-]*(\.[A-Za-z0-9_#$&'*+/=?^{}~-]+)*$/
const domainLabelPattern = /^[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$/
const literalPattern = /@\[(?:\d{1,3}(?:\.\d{1,3}){3}|IPv6:[0-9a-f:.]{2,45})\]$/i
const namePattern = /^[A-Za-z0-9-]{1,64}$/

/** One header as it goes on the wire, folded, with its CRLF. Throws HEADER_UNSAFE. */
export function header(name: string, value: string): string {
  if (!namePattern.test(name)) throw unsafe(name, 'has an invalid name')
  if (hasControl(value)) throw unsafe(name, 'contains a line break or another control character')
  if (Buffer.byteLength(value) > lineCharsMax) throw unsafe(name, `is longer than ${lineCharsMax} octets`)
  const words = isAscii(value) ? value.split(' ').filter((word) => word !== '') : encodedWords(value)
  return fold(name, words)
}

/** A header for our signed text, which has no spaces, so it is folded into pieces that readers rejoin. */
export function tokenHeader(name: string, text: string): string {
  if (hasControl(text) || !isAscii(text)) throw unsafe(name, 'is not a signed text')
  return fold(name, chunks(text, 72))
}

/** Cuts text into lines of `size` characters. */
export function chunks(text: string, size: number): string[] {
  return Array.from({ length: Math.ceil(text.length / size) }, (_, index) =>
    text.slice(index * size, (index + 1) * size),
  )
}

/**
 * A plain ASCII mailbox, `local@domain`: no quoting, comments, routes, literals or leading hyphen, so that it
 * means the same in a header, in an SMTP command and as an argument.
 */
export function isMailAddress(value: unknown): value is string {
  if (typeof value !== 'string' || value.length > addressCharsMax) return false
  const at = value.indexOf('@')
  const localPart = value.slice(0, at)
  return (
    at > 0 && at <= localPartCharsMax && localPartPattern.test(localPart) && isDomain(value.slice(at + 1))
  )
}

/** Also allows an IP address in brackets (RFC 5321 §4.1.3), which only a recipient may have. */
export const isRecipient = (value: unknown): value is string =>
  isMailAddress(value) ||
  (typeof value === 'string' &&
    isAddressLiteral(value) &&
    isMailAddress(value.replace(literalPattern, '@literal.invalid')))

/** Whether it ends in `@[192.0.2.1]` or `@[IPv6:2001:db8::1]`. */
const isAddressLiteral = (address: string): boolean => literalPattern.test(address)

export function isDomain(value: unknown): value is string {
  return (
    typeof value === 'string' &&
    value.length <= 253 &&
    value.split('.').every((label) => domainLabelPattern.test(label))
  )
}

/** The part after the `@`, in lower case. */
export const domainOf = (address: string): string => address.slice(address.lastIndexOf('@') + 1).toLowerCase()

/** RFC 5322 §3.3, always in UTC. */
export const mailDate = (wallMs: number): string => new Date(wallMs).toUTCString().replace('GMT', '+0000')

/** Reduces untrusted text for display to printable ASCII with single spaces, at most `charsMax` long. */
export function plainText(value: string, charsMax: number): string {
  const printable = value.replace(/[^\x20-\x7e]+/g, ' ').replace(/ +/g, ' ')
  return printable.trim().slice(0, charsMax).trim()
}

function fold(name: string, words: readonly string[]): string {
  const lines = [`${name}:`]
  for (const word of words) {
    const line = lines[lines.length - 1] ?? ''
    const fits = line.length + 1 + word.length <= foldAtChars
    // The first word stays beside the name: an empty first line is obsolete syntax, and some filters object.
    if (fits || (lines.length === 1 && line.endsWith(':'))) lines[lines.length - 1] = `${line} ${word}`
    else lines.push(` ${word}`)
  }
  if (lines.some((line) => line.length > lineCharsMax))
    throw unsafe(name, `contains a word of more than ${lineCharsMax} octets`)
  return `${lines.join('\r\n')}\r\n`
}

function encodedWords(value: string): string[] {
  const words: string[] = []
  let bytes: Buffer = Buffer.alloc(0)
  for (const character of value) {
    const next = Buffer.from(character)
    if (bytes.length + next.length > encodedWordBytesMax) {
      words.push(encodedWord(bytes))
      bytes = Buffer.alloc(0)
    }
    bytes = Buffer.concat([bytes, next])
  }
  return [...words, encodedWord(bytes)]
}

const encodedWord = (bytes: Buffer): string => `=?utf-8?B?${bytes.toString('base64')}?=`
const isAscii = (value: string): boolean => /^[\x20-\x7e]*$/.test(value)
const hasControl = (value: string): boolean => /\p{Cc}/u.test(value)

const unsafe = (name: string, why: string): MailscoutError =>
  new MailscoutError('HEADER_UNSAFE', `The header ${JSON.stringify(name.slice(0, 64))} ${why}: remove it.`, {
    field: name.slice(0, 64),
  })

/** A whole top-level domain would allow replies to anybody in it. */
export const isPinnableDomain = (value: unknown): boolean => isDomain(value) && value.includes('.')
