/**
 * Describes what a schema expects in plain words, without patterns or JSON Schema keywords. Each message
 * completes the sentence "FIELD …".
 */
import type { TSchema } from 'typebox'
import type { Typed } from './schemas.ts'

/** The subset of JSON Schema that request schemas use. */
export type Node = Typed<never> & {
  type?: string
  format?: string
  description?: string
  writeOnly?: boolean
  anyOf?: Node[]
  enum?: unknown[]
  properties?: Record<string, Node>
  required?: string[]
  items?: Node
  minItems?: number
  maxItems?: number
  uniqueItems?: boolean
  minimum?: number
  maximum?: number
  default?: unknown
  examples?: unknown[]
}

export const nodeOf = (schema: TSchema): Node => schema as Node

/** Returns the non-null alternative of a nullable schema. */
export const withoutNull = (node: Node): Node => node.anyOf?.find(({ type }) => type !== 'null') ?? node

export const missing = (node: Node): string => `is missing: it must be ${expectation(node)}`

/** Suggests a known field if possible, such as `service_level` for `serviceLevel` or `service-level`. */
export function unknownName(name: string, known: readonly string[]): string {
  const bare = (text: string) => text.toLowerCase().replace(/[^a-z0-9]/g, '')
  const meant = known.find((other) => bare(other) === bare(name))
  if (meant !== undefined) return `is not a known field: did you mean ${meant}?`
  return `is not a known field: ${known.length === 0 ? 'leave it out' : `the fields are ${known.join(', ')}`}`
}

export function wrong(node: Node, value: unknown): string {
  const { type, findError } = withoutNull(node)
  const own = type === 'string' && typeof value === 'string' ? findError?.(value as never) : undefined
  const quotes = type === 'string' && typeof value === 'number' ? ', in quotes' : ''
  return own ?? `must be ${expectation(node)}${quotes}`
}

/** Completes the sentence "must be …". */
export function expectation(node: Node): string {
  const { type, expects, examples, minItems = 0, maxItems } = node
  if (node.anyOf?.some((one) => one.type === 'null')) return `${expectation(withoutNull(node))}, or null`
  const like = `like ${JSON.stringify(exampleOf(node))}`
  if (node.enum !== undefined) return expects === undefined ? alternatives(node.enum) : `${expects}, ${like}`
  if (type === 'boolean') return 'true or false'
  if (type === 'integer') return wholeNumber(node)
  if (type === 'object') return expects === undefined ? `an object ${like}` : `${expects}, ${like}`
  if (type === 'array')
    return `a list of ${minItems} to ${maxItems}${node.uniqueItems ? ' different' : ''} entries, ${like}`
  return `${expects}${examples === undefined ? '' : `, like ${examples[0]}`}`
}

export const wholeNumber = (node: Node): string => `a whole number ${range(node, String)}`

/** `from 1 to 60, like 20` */
export function range(node: Node, write: (value: number) => string): string {
  const { minimum = 0, maximum = 0 } = node
  const example = Number(node.examples?.[0] ?? node.default ?? minimum)
  return `from ${write(minimum)} to ${write(maximum)}, like ${write(example)}`
}

const alternatives = (values: readonly unknown[]): string =>
  values.length === 1 ? String(values[0]) : `one of ${values.join(', ')}`

/** Returns a valid value: the schema's example, or one built from its required fields. */
export function exampleOf(node: Node): unknown {
  const { type, examples, properties = {}, required = [] } = node
  if (examples !== undefined) return examples[0]
  if (node.default !== undefined) return node.default
  if (node.anyOf !== undefined) return exampleOf(withoutNull(node))
  if (node.enum !== undefined) return node.enum[0]
  if (type === 'boolean') return true
  if (type === 'array') return [exampleOf(node.items ?? {})]
  if (type === 'object')
    return Object.fromEntries(required.map((name) => [name, exampleOf(properties[name] ?? {})]))
  return node.minimum
}

/** Reduces a resource from the API to the fields that a request may contain. */
export function settable(node: Node, value: unknown): unknown {
  const { items, properties } = withoutNull(node)
  if (value === null || value === undefined) return undefined
  if (items !== undefined) return (value as unknown[]).map((item) => settable(items, item))
  if (properties === undefined) return value
  // No lists in between, because the ETags of one page may need 40,000 objects.
  const kept: Record<string, unknown> = {}
  for (const name in properties) {
    const one = settable(properties[name] ?? {}, (value as Record<string, unknown>)[name])
    if (one !== undefined) kept[name] = one
  }
  return kept
}
