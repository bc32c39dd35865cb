/** Reads a list in responder.json. One that is too long or has a wrong item is refused, never shortened. */

export type ListRule = {
  name: string
  /** Normalizes an item as the user typed it. */
  read: (text: string) => string
  isValid: (value: unknown) => boolean
  /**
   * Matches items that are valid as they are written. `read` and `isValid` are skipped for these, because for
   * thousands of items they would cost more than everything else that a message needs.
   */
  plain?: RegExp
  meaning: string
  required: boolean
  most: number
}

export function readList(value: unknown, rule: ListRule, errors: string[]): string[] {
  const { name, read, isValid, plain, meaning, required, most } = rule
  const refuse = (why = ''): string[] => {
    errors.push(`${name}: must be a list of ${required ? '1' : '0'} to ${most} ${meaning}${why}`)
    return []
  }
  if (value === undefined && !required) return []
  if (!Array.isArray(value) || (required && value.length === 0)) return refuse()
  if (value.length > most) return refuse(`; it has ${value.length}`)
  const items = [...value]
  for (let index = 0; index < items.length; index++) {
    const written = items[index]
    if (typeof written === 'string' && plain?.test(written)) continue
    items[index] = typeof written === 'string' ? read(written) : written
    if (!isValid(items[index])) return refuse(`; item ${index + 1} is not one`)
  }
  return items
}
