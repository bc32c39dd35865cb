/** The fields in which two versions of an entry differ. */

export type Difference = { field: string; from: unknown; to: unknown }

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** A field that is absent equals null and an empty list. Lists are reported as a whole. */
export function differences(from: unknown, to: unknown, field = ''): Difference[] {
  if (from === to) return []
  if (isObject(from) && isObject(to))
    return [...new Set([...Object.keys(from), ...Object.keys(to)])].flatMap((name) =>
      differences(from[name], to[name], field === '' ? name : `${field}.${name}`),
    )
  const was = from ?? []
  const is = to ?? []
  const isSameList =
    Array.isArray(was) &&
    Array.isArray(is) &&
    was.length === is.length &&
    was.every((item, index) => differences(item, is[index]).length === 0)
  return isSameList ? [] : [{ field, from: from ?? null, to: to ?? null }]
}
