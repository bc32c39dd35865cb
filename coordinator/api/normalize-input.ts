/**
 * Normalizes input before validation. Extra whitespace and the case of enum values are ignored, and a
 * schema's `read` converts alternative notations. Routes, the audit log and idempotency checks see only the
 * result.
 */
import { coerceString } from '../../common/json.ts'
import { oneLine } from '../../common/typed.ts'
import { type Node, withoutNull } from '../contract/expectation.ts'

export function normalizeInput(schema: Node, written: unknown): unknown {
  const node = withoutNull(schema)
  const value = coerceString(written, node.type)
  const read = (node.read ?? ((plain: unknown) => plain)) as (plain: unknown) => unknown
  if (typeof value === 'string' && node.verbatim) return value
  if (typeof value === 'string') return node.type === 'object' ? value : read(matchEnum(node, oneLine(value)))
  if (Array.isArray(value)) return value.map((item) => normalizeInput(node.items ?? {}, item))
  if (typeof value !== 'object' || value === null) return value
  const members = Object.entries(value).map(([name, member]) => [
    name,
    normalizeInput(node.properties?.[name] ?? {}, member),
  ])
  return node.type === 'object' ? read(Object.fromEntries(members)) : value
}

/** Matches enum values case-insensitively: `Seed` becomes `seed`. */
const matchEnum = (node: Node, text: string): unknown =>
  node.enum?.find((one) => String(one).toLowerCase() === text.toLowerCase()) ?? text
