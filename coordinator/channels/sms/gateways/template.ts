import type { Sms } from './gateway.ts'
import { bareNumber } from './numbers.ts'

/** `digits`: the number without its plus sign, which many providers require. */
const values = {
  to: ({ to }: Sms) => to,
  digits: ({ to }: Sms) => bareNumber(to),
  text: ({ text }: Sms) => text,
  reference: ({ reference }: Sms) => reference,
}
type Placeholder = keyof typeof values

const placeholder = /\{([a-z_]+)\}/g
const isKnown = (name: string): name is Placeholder => Object.hasOwn(values, name)

/** All placeholders, for error messages. */
export const placeholders = Object.keys(values)
  .map((name) => `{${name}}`)
  .join(', ')

export type Escape = (value: string) => string

/** Unknown names in braces, like `{phone}`. */
export const unknownPlaceholders = (template: string): string[] =>
  [...template.matchAll(placeholder)].map((match) => match[1] ?? '').filter((name) => !isKnown(name))

export const mentions = (template: string, name: Placeholder): boolean => template.includes(`{${name}}`)

export const fill = (template: string, sms: Sms, escapeValue: Escape): string =>
  template.replace(placeholder, (whole, name: string) =>
    isKnown(name) ? escapeValue(values[name](sms)) : whole,
  )

export const escapeForUrl: Escape = encodeURIComponent

export const verbatim: Escape = (value) => value

/** Line breaks and non-ASCII characters are not safe in a header. */
export const escapeForHeader: Escape = (value) => value.replace(/[^\x20-\x7e]/g, '?')

const escapeForJson: Escape = (value) => JSON.stringify(value).slice(1, -1)

const xmlEntities: Record<string, string> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&apos;',
}
const escapeForXml: Escape = (value) => value.replace(/[&<>"']/g, (character) => xmlEntities[character] ?? '')

/** The escape function for a text body, or undefined for an unsupported content type. */
export function escapeForContentType(contentType: string): Escape | undefined {
  const type = contentType.split(';', 1)[0]?.trim().toLowerCase() ?? ''
  if (type === 'application/x-www-form-urlencoded') return escapeForUrl
  if (type === 'application/json' || type.endsWith('+json')) return escapeForJson
  if (type === 'application/xml' || type === 'text/xml' || type.endsWith('+xml')) return escapeForXml
  if (type === 'text/plain') return verbatim
  return undefined
}

/** Fills the strings inside a JSON value. They need no escaping: the value is serialised afterwards. */
export function fillJson(value: unknown, sms: Sms): unknown {
  if (typeof value === 'string') return fill(value, sms, verbatim)
  if (Array.isArray(value)) return value.map((item) => fillJson(item, sms))
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, fillJson(item, sms)]))
}
