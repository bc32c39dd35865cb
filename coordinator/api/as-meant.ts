/**
 * Turns input into its one form before it is checked: blanks and capitals make no difference, and `read` of a
 * schema knows the other ways in which people write a value. Routes, audit log and repeated requests see only
 * that form.
 */
import { unstringed } from '../../common/json.ts'
import { oneLine } from '../../common/typed.ts'
import { type Node, withoutNull } from '../contract/expectation.ts'

export function asMeant(schema: Node, written: unknown): unknown {
  const node = withoutNull(schema)
  const value = unstringed(written, node.type)
  const read = (node.read ?? ((plain: unknown) => plain)) as (plain: unknown) => unknown
  if (typeof value === 'string' && node.verbatim) return value
  if (typeof value === 'string') return node.type === 'object' ? value : read(chosen(node, oneLine(value)))
  if (Array.isArray(value)) return value.map((item) => asMeant(node.items ?? {}, item))
  if (typeof value !== 'object' || value === null) return value
  const members = Object.entries(value).map(([name, member]) => [
    name,
    asMeant(node.properties?.[name] ?? {}, member),
  ])
  return node.type === 'object' ? read(Object.fromEntries(members)) : value
}

/** Choices are found whatever their capitals: `Seed` is `seed`. */
const chosen = (node: Node, text: string): unknown =>
  node.enum?.find((one) => String(one).toLowerCase() === text.toLowerCase()) ?? text
