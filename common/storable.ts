/**
 * PostgreSQL rejects NUL in any text, and half a surrogate pair in JSON. Servers can send the first, and
 * cutting a text at a fixed length can make the second.
 */

export const isStorable = (text: string): boolean => text.isWellFormed() && !text.includes('\0')

/** Replaces both by U+FFFD, so the length stays the same. */
export const storableText = (text: string): string => text.toWellFormed().replaceAll('\0', '\ufffd')

/** Returns the JSON value itself if all its strings are storable, and otherwise a sanitized copy. */
export function storable<T>(value: T): T {
  if (!hasUnstorableText(value)) return value
  const json = JSON.stringify(value, (_, inner) => (typeof inner === 'string' ? storableText(inner) : inner))
  return JSON.parse(json) as T
}

function hasUnstorableText(value: unknown): boolean {
  if (typeof value === 'string') return !isStorable(value)
  if (typeof value !== 'object' || value === null) return false
  if (Array.isArray(value)) return value.some(hasUnstorableText)
  // Without `Object.values`, which would allocate for every object of every result.
  for (const name in value) if (hasUnstorableText(value[name as keyof object])) return true
  return false
}
