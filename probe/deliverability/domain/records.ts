/** Fits DNS records into a report, as they are published. */
import { createHash } from 'node:crypto'
import type { RecordKind } from '../../../common/deliverability/checks.ts'
import { domainCheckLimits as limits } from '../../../common/deliverability/limits.ts'
import type { DomainRecord } from '../../../common/wire/deliverability.ts'

/** The limit for all values of a record together. Every change is stored with its old and new values. */
const recordCharsMax = 4000
export const nameCharsMax = 320

export function recordOf(kind: RecordKind, name: string, values: readonly string[]): DomainRecord {
  const sorted = values.map((value) => withinLength(ascii(value))).sort()
  const kept: string[] = []
  let chars = 0
  for (const value of sorted) {
    chars += value.length
    if (chars > recordCharsMax || (sorted.length > limits.values && kept.length === limits.values - 1)) break
    kept.push(value)
  }
  const rest = sorted.slice(kept.length)
  if (rest.length > 0) kept.push(`and ${rest.length} more ${hashOf(rest.join('\n'))}`)
  return { kind, name: ascii(name).slice(0, nameCharsMax), values: kept }
}

/** DNS allows any byte. Escaping shows invisible characters and keeps them from controlling a terminal. */
export const ascii = (text: string): string =>
  text.replace(/[^ -~]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`)

const hashOf = (text: string): string =>
  `(SHA-256 ${createHash('sha256').update(text).digest('hex').slice(0, 16)})`

function withinLength(value: string): string {
  if (value.length <= limits.valueChars) return value
  const end = `... ${hashOf(value)}`
  return value.slice(0, limits.valueChars - end.length) + end
}
