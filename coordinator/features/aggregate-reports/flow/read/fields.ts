/** Reads the values of a report. Anybody can have written them, and they end up in alerts and terminals. */
import { createHash } from 'node:crypto'
import { isIPv4, isIPv6, SocketAddress } from 'node:net'
import { domainToASCII } from 'node:url'
import { printable } from '../../../../../common/printable.ts'
import { unmapped } from '../../../../../common/smtp/address-policy.ts'
import { Refused } from './refuse.ts'

const textCharsMax = 200
const countMax = 1e9
const lastMs = Date.UTC(9000)

export function textOf(value: unknown): string {
  if (typeof value !== 'string' && typeof value !== 'number') return ''
  const short = String(value).trim().slice(0, textCharsMax)
  return printable(short).replace(/\s+/g, ' ').trim().toWellFormed()
}

export const wordOf = (value: unknown): string => textOf(value).toLowerCase()

/** A DNS name in lower-case ASCII, also from an address; empty if it is none. */
export function nameOf(value: unknown): string {
  if (typeof value !== 'string' || value.length > 1000) return ''
  const text = value.slice(value.lastIndexOf('@') + 1).trim()
  const name = (/\P{ASCII}/u.test(text) ? domainToASCII(text) : text.toLowerCase()).replace(/[.>]$/, '')
  return name.length <= 253 && /^[\w-]{1,63}(\.[\w-]{1,63})*$/.test(name) ? name : ''
}

/** In its shortest form; empty if it is none. */
export function addressOf(value: unknown): string {
  const text = wordOf(value).replace(/^\[|\]$|^ipv6:|%.*/g, '')
  if (isIPv4(text)) return text
  return isIPv6(text) ? unmapped(new SocketAddress({ address: text, family: 'ipv6' }).address) : ''
}

export function countOf(value: unknown): number | null {
  const text = textOf(value)
  return /^\+?\d+(\.0+)?$/.test(text) && Number(text) <= countMax ? Number(text) : null
}

/** From seconds or milliseconds since 1970, or from ISO 8601, which is UTC unless it says otherwise. */
function timeOf(value: unknown): number | null {
  const text = textOf(value)
  const [, date, time = '00:00', zone = 'Z'] =
    /^(\d{4}-\d\d-\d\d)(?:[T ]([\d:.]+) ?(Z|[+-][\d:]+)?)?$/i.exec(text) ?? []
  const number = /^\d+(\.\d+)?$/.test(text)
    ? Number(text)
    : Date.parse(`${date}T${time}${zone.toUpperCase()}`)
  const ms = date === undefined && number < 1e11 ? number * 1000 : number
  return ms >= 0 && ms < lastMs ? Math.floor(ms / 1000) * 1000 : null
}

type Head = { organization: unknown; contact: unknown; id: unknown; begin: unknown; end: unknown }

/** `content` identifies a report that has no id. */
export function headOf(head: Head, content: unknown) {
  const begin_ms = timeOf(head.begin)
  if (begin_ms === null) throw new Refused('incomplete', 'does not say which period it covers')
  const contact = wordOf(head.contact).replace(/^mailto:|^.*<|>.*$/g, '')
  const organization = textOf(head.organization) || nameOf(contact) || 'unknown'
  return {
    reporter: contact || organization.toLowerCase(),
    organization,
    report_id: textOf(head.id) || createHash('sha256').update(JSON.stringify(content)).digest('base64url'),
    begin_ms,
    end_ms: Math.max(begin_ms, timeOf(head.end) ?? 0),
  }
}

/** Some reports name the record that they have read, instead of its domain. Empty if it is none. */
export function domainIn(value: unknown): string {
  const name = nameOf(value).replace(/^(_dmarc|_mta-sts|_smtp\._tls|_25\._tcp)\./, '')
  return name.includes('.') ? name : ''
}

export function requireDomain(...candidates: unknown[]): string {
  const domain = candidates.map(domainIn).find((name) => name !== '')
  if (domain === undefined) throw new Refused('incomplete', 'does not say which domain it is about')
  return domain
}
