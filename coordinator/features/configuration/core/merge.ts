/** Merges an onboarding request into what is stored: omitted fields and the customer's additions stay. */
import type { Labels } from '../../../core/access/labels.ts'
import type { Fields } from './entries.ts'

/** Null removes a label. */
export const mergeLabels = (held: Labels = {}, given: Record<string, string | null> = {}): Labels =>
  Object.fromEntries(
    Object.entries({ ...held, ...given }).filter((entry): entry is [string, string] => entry[1] !== null),
  )

const isFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null

/** Nothing is kept of another server. A port and a TLS mode imply each other, so they are kept together. */
export function mergeTarget(held: Fields, given: Fields): Fields {
  const differs = (name: string) =>
    name in given && String(given[name]).toLowerCase() !== String(held[name]).toLowerCase()
  if (['address', 'domain', 'host'].some(differs)) return given
  const { port: _, tls: __, ...withoutPort } = held
  const merged = { ...(['port', 'tls', 'protocol'].some(differs) ? withoutPort : held), ...given }
  for (const name of ['mailbox', 'submission'])
    if (isFields(held[name]) && isFields(given[name])) merged[name] = mergeTarget(held[name], given[name])
  return merged
}
