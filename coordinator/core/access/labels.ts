/** Labels of customers and monitors. Names are stored in lower case, and values match in any case. */

export type Labels = Record<string, string>

export const labelLimits = { count: 32, nameLength: 63, valueLength: 200 }
export const labelNamePattern = `[a-z0-9][a-z0-9._/-]{0,${labelLimits.nameLength - 1}}`

const name = `\\s*(${labelNamePattern})\\s*=`
const pair = new RegExp(`^${name}\\s*(\\S.*?)\\s*$`, 'i')
/** A value may contain commas, so only one that is followed by a name separates. */
const separator = new RegExp(`,(?=\\s*${labelNamePattern}\\s*=)|\\n`, 'i')

/** Reads `server=mx7, plan=gold`. Undefined if a part is not `NAME=VALUE`, or a name occurs twice. */
export function readLabelFilter(text: string): Labels | undefined {
  const labels = new Map<string, string>()
  for (const part of text.trim().split(separator)) {
    const [, typed, value] = pair.exec(part) ?? []
    if (typed === undefined || value === undefined || labels.has(typed.toLowerCase())) return undefined
    labels.set(typed.toLowerCase(), value)
  }
  return Object.fromEntries(labels)
}

export const labelPairs = (labels: Labels): string[] =>
  Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .toSorted()

export const hasAllLabels = (held: Labels, wanted: Labels): boolean =>
  Object.entries(wanted).every(
    ([key, value]) => Object.hasOwn(held, key) && held[key]?.toLowerCase() === value.toLowerCase(),
  )
