/** Merges an onboarding request into what is stored: omitted fields and the customer's additions stay. */
import type { Labels } from '../access/labels.ts'
import type { PolicyStep } from '../alerting/escalation.ts'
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
  if (['address', 'host'].some(differs)) return given
  const { port: _, tls: __, ...withoutPort } = held
  const merged = { ...(['port', 'tls', 'protocol'].some(differs) ? withoutPort : held), ...given }
  for (const name of ['mailbox', 'submission'])
    if (isFields(held[name]) && isFields(given[name])) merged[name] = mergeTarget(held[name], given[name])
  return merged
}

/**
 * Schedules and contacts that a request cannot name stay in their step. So does a later step, as long as it
 * has one of them, but without the contacts that the request no longer alerts at all.
 */
export function mergeSteps(
  held: readonly PolicyStep[],
  given: readonly PolicyStep[],
  isOnboarded: (contactId: string) => boolean,
): PolicyStep[] {
  const addedTo = (step: PolicyStep | undefined) => step?.contact_ids.filter((id) => !isOnboarded(id)) ?? []
  const merged = given.map((step, index) => ({
    ...held[index],
    ...step,
    contact_ids: [...step.contact_ids, ...addedTo(held[index])],
  }))
  const later = held.slice(given.length).filter((step) => addedTo(step).length > 0 || step.schedule_ids)
  const isAlerted = (id: string) =>
    !isOnboarded(id) || given.some(({ contact_ids }) => contact_ids.includes(id))
  return [...merged, ...later.map((step) => ({ ...step, contact_ids: step.contact_ids.filter(isAlerted) }))]
}

export function joinFirstStep(held: readonly PolicyStep[], contactIds: readonly string[]): PolicyStep[] {
  const [first = { after_s: 0, contact_ids: [] }, ...later] = held
  return [{ ...first, contact_ids: [...first.contact_ids, ...contactIds] }, ...later]
}
