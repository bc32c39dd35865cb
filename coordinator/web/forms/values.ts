/** A form's values and their validation against the API's schema. Fields have their API names. Pure. */

import { type Node, range, wholeNumber, withoutNull } from '../../contract/expectation.ts'
import type { FieldError } from '../../core/text/field-errors.ts'
import { isDuration } from './labels.ts'
import { duration } from './typed.ts'

export type Values = Record<string, unknown>
export type { FieldError }

export const valueAt = (values: unknown, field: string): unknown =>
  field.split('.').reduce((inner, name) => (inner as Values | null | undefined)?.[name], values)

/** Setting `undefined` removes the field, and also any parent object that becomes empty. */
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

/** Only changed fields, so that someone else's edit of another field is kept. Cleared fields become null. */
export const changes = (before: Values, after: Values): Values =>
  Object.fromEntries(
    Object.keys({ ...before, ...after })
      .filter((name) => JSON.stringify(before[name]) !== JSON.stringify(after[name]))
      .map((name) => [name, after[name] ?? null]),
  )

/** The API asks for a number of seconds, but a form takes any unit. */
const anyDuration = (node: Node): string => `a duration with a unit, ${range(node, duration.write)}`

/** Strings are validated by the coordinator, because it normalizes user input first. */
export function errorsOf(node: Node, value: unknown, path: string[] = []): FieldError[] {
  const { type, items, properties = {}, required = [], minimum = 0, maximum = 0 } = withoutNull(node)
  const field = path.join('.')
  const error = (message: string) => [{ field, message }]
  if (value === null) return node.anyOf === undefined ? error('must not be empty') : []
  if (type === 'integer')
    return Number.isInteger(value) && Number(value) >= minimum && Number(value) <= maximum
      ? []
      : error(`must be ${(isDuration(field) ? anyDuration : wholeNumber)(withoutNull(node))}`)
  if (items !== undefined)
    return (value as unknown[]).flatMap((item, n) => errorsOf(items, item, [...path, String(n)]))
  return Object.entries(properties).flatMap(([name, inner]) => {
    const member = valueAt(value, name)
    return member === undefined && !required.includes(name)
      ? []
      : errorsOf(inner, member ?? null, [...path, name])
  })
}

/** `before`: the stored values from which the form's changes count. */
export type Edit = { before: Values; values: Values }

/** Takes over a newer version of the stored values. The fields that the user has edited stay as they are. */
export function followed({ before, values }: Edit, stored: Values): Edit {
  const edited = Object.keys(changes(before, values))
  const others = Object.entries(stored).filter(([name]) => !edited.includes(name))
  const keeping = (own: Values) =>
    Object.fromEntries([...others, ...Object.entries(own).filter(([name]) => edited.includes(name))])
  return { before: keeping(before), values: keeping(values) }
}
