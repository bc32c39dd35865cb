/** Compares two JSON Schemas without references. It knows the keywords that the API uses. */
import type { Json } from './api.ts'

/** `what` says which values the other schema refuses, such as `null`, `enum pending` or `maxLength 120`. */
export type Gap = { path: string; what: string }

const lowerBounds = ['minimum', 'exclusiveMinimum', 'minLength', 'minItems', 'minProperties']
const upperBounds = ['maximum', 'exclusiveMaximum', 'maxLength', 'maxItems', 'maxProperties']
const exact = ['pattern', 'format', 'uniqueItems', 'multipleOf']

/** One schema for each type that a value may have. */
function alternativesOf(schema: Json): Json[] {
  if (schema === true) return [{}]
  if (schema.anyOf !== undefined) return schema.anyOf.flatMap(alternativesOf)
  const values = 'const' in schema ? [schema.const] : schema.enum?.filter((value: unknown) => value !== null)
  const types = [schema.type ?? (values && typeof values[0])].flat()
  return types.map((type) => (type === 'null' ? { type } : { ...schema, type, enum: values }))
}

/** Where `outer` may refuse a value that `inner` allows. Fields that `inner` does not list are left out. */
export function gapsBetween(inner: Json, outer: Json, path = ''): Gap[] {
  const allowed = alternativesOf(outer)
  if (allowed.some(({ type }) => type === undefined)) return []
  return alternativesOf(inner).flatMap((one) => {
    const gaps = allowed
      .filter(({ type }) => type === one.type || (type === 'number' && one.type === 'integer'))
      .map((other) => [
        ...ownGaps(one, other).map((what) => ({ path, what })),
        ...innerGaps(one, other, path),
      ])
    return gaps.toSorted((a, b) => a.length - b.length)[0] ?? [{ path, what: `type ${one.type ?? 'any'}` }]
  })
}

function ownGaps(inner: Json, outer: Json): string[] {
  if (outer.enum !== undefined)
    return (inner.enum ?? ['any'])
      .filter((one: unknown) => !outer.enum.includes(one))
      .map((one: unknown) => `enum ${one}`)
  return [
    ...lowerBounds.filter((bound) => bound in outer && !(inner[bound] >= outer[bound])),
    ...upperBounds.filter((bound) => bound in outer && !(inner[bound] <= outer[bound])),
    ...exact.filter((keyword) => keyword in outer && inner[keyword] !== outer[keyword]),
  ].map((keyword) => `${keyword} ${outer[keyword]}`)
}

function innerGaps(inner: Json, outer: Json, path: string): Gap[] {
  if (inner.type === 'array') return gapsBetween(inner.items ?? {}, outer.items ?? {}, `${path}[]`)
  if (inner.type !== 'object') return []
  const { additionalProperties: others = {} } = outer
  const missing = (outer.required ?? []).filter((name: string) => !inner.required?.includes(name))
  return [
    ...missing.map((name: string) => ({ path: `${path}.${name}`, what: 'required' })),
    ...Object.entries(inner.properties ?? {}).flatMap(([name, member]) => {
      const other = outer.properties?.[name] ?? others
      const at = `${path}.${name}`
      return other === false ? [{ path: at, what: 'unknown field' }] : gapsBetween(member, other, at)
    }),
  ]
}
