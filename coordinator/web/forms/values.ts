/** What a form holds, and what the API's schema says of it. Fields are named as the API names them. Pure. */
import { type Node, withoutNull, wrong } from '../../contract/expectation.ts'

export type Values = Record<string, unknown>
export type FieldError = { field: string; message: string }

export const valueAt = (values: unknown, field: string): unknown =>
  field.split('.').reduce((inner, name) => (inner as Values | null | undefined)?.[name], values)

/** `undefined` leaves the field out, and with it an object that has nothing else. */
export function withValue(values: unknown, field: string, value: unknown): unknown {
  const [name = '', ...rest] = field.split('.')
  const inner = rest.length === 0 ? value : withValue(valueAt(values, name), rest.join('.'), value)
  if (Array.isArray(values)) return values.with(Number(name), inner ?? {})
  const members = Object.entries({ ...(values as Values), [name]: inner }).filter(
    ([, one]) => one !== undefined,
  )
  return members.length === 0 ? undefined : Object.fromEntries(members)
}

export const nodeAt = (schema: Node, field: string): Node =>
  field.split('.').reduce<Node>((outer, name) => {
    const { items, properties } = withoutNull(outer)
    return items ?? properties?.[name] ?? {}
  }, schema)

/** Of something that the API has shown, the part that a request may hold. */
export function settable(node: Node, value: unknown): unknown {
  const { items, properties } = withoutNull(node)
  if (value === null || value === undefined) return undefined
  if (items !== undefined) return (value as unknown[]).map((item) => settable(items, item))
  if (properties === undefined) return value
  const members = Object.entries(properties).map(([name, inner]) => [
    name,
    settable(inner, valueAt(value, name)),
  ])
  return Object.fromEntries(members.filter(([, one]) => one !== undefined))
}

/** Only what was touched, so that a colleague's change of something else stays. What was emptied is null. */
export const changes = (before: Values, after: Values): Values =>
  Object.fromEntries(
    Object.keys({ ...before, ...after })
      .filter((name) => JSON.stringify(before[name]) !== JSON.stringify(after[name]))
      .map((name) => [name, after[name] ?? null]),
  )

/** Texts are left to the coordinator, which first puts in order what people type. */
export function errorsOf(node: Node, value: unknown, path: string[] = []): FieldError[] {
  const { type, items, properties = {}, required = [], minimum = 0, maximum = 0 } = withoutNull(node)
  const error = (message: string) => [{ field: path.join('.'), message }]
  if (value === null) return node.anyOf === undefined ? error('must not be empty') : []
  if (type === 'integer')
    return Number.isInteger(value) && Number(value) >= minimum && Number(value) <= maximum
      ? []
      : error(wrong(withoutNull(node), null))
  if (items !== undefined)
    return (value as unknown[]).flatMap((item, n) => errorsOf(items, item, [...path, String(n)]))
  return Object.entries(properties).flatMap(([name, inner]) => {
    const member = valueAt(value, name)
    return member === undefined && !required.includes(name)
      ? []
      : errorsOf(inner, member ?? null, [...path, name])
  })
}
