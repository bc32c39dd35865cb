/** Parses JSON that people write. The messages of `JSON.parse` can quote a password, so we reword them. */

import { errorMessage } from './errors.ts'
import { positionAfter } from './strict-text.ts'

/** Throws an Error like `line 3, column 14: JSON has no comments`. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw new Error(jsonError(text))
  }
}

/** V8 quotes ten characters on each side of an unexpected one, but a short text whole. */
const quotedAfter = 10
const padding = ' '.repeat(4 * quotedAfter)

/** The position and cause of the first syntax error, if any. The message quotes nothing of the text. */
export function jsonError(text: string): string | undefined {
  const padded = text + padding
  try {
    JSON.parse(padded)
    return undefined
  } catch (error) {
    const message = errorMessage(error)
    const at = offsetIn(padded, message)
    // Browsers without V8 have other messages.
    if (at === undefined) return /line \d+ column \d+/.exec(message)?.[0] ?? 'check its syntax'
    const before = text.slice(0, at)
    return `${positionAfter(before)}: ${causeOf(message, before, text.slice(at, at + 2))}`
  }
}

function offsetIn(text: string, message: string): number | undefined {
  const [, quoted] =
    /^Unexpected token '.', (?:\.{3})?"(.*)"(?:\.{3})? is not valid JSON$/s.exec(message) ?? []
  if (quoted !== undefined) return text.indexOf(quoted) + quoted.length - quotedAfter
  const [, offset] = /JSON at position (\d+)/.exec(message) ?? []
  if (offset !== undefined) return Number(offset)
  return message === 'Unexpected end of JSON input' ? text.length : undefined
}

function causeOf(message: string, before: string, next: string): string {
  if (next === '') return before.trim() === '' ? 'it is empty' : 'it ends too early'
  if (/^[\]}]/.test(next) && before.trimEnd().endsWith(',')) return `remove the comma before ${next[0]}`
  if (/^['\u00ab\u00bb\u2018-\u201f]/.test(next)) return 'use plain double quotes (")'
  if (/^(\/[/*]|#)/.test(next)) return 'JSON has no comments'
  if (/^[\u00a0\u2000-\u200f\u202f\u2060]/.test(next))
    return 'remove the no-break space or invisible character'
  if (message.startsWith('Unexpected token')) return 'unexpected character; text needs double quotes'
  return message.replace(/( in JSON)? at position.*/, '').replace(/^./, (first) => first.toLowerCase())
}

/** Coerces a string to a number or boolean if the JSON Schema `type` calls for one. */
export function coerceString(value: unknown, type: string | undefined): unknown {
  if (typeof value !== 'string') return value
  const text = value.trim().toLowerCase()
  if (type === 'boolean' && (text === 'true' || text === 'false')) return text === 'true'
  return (type === 'integer' || type === 'number') && /^-?\d{1,15}(\.\d+)?$/.test(text) ? Number(text) : value
}
