/**
 * Merges the steps of an onboarding request into a policy that the customer may have edited. Only what the
 * request changes from the last one is applied, so repeating a request changes nothing.
 */
import { type PolicyStep, targetIdsOf } from '../../../core/alerting/escalation.ts'

/** `asked`: the step of the request that it stands for. The customer's own steps have none. */
type Merged = PolicyStep & { asked?: PolicyStep | undefined }

/** `held`: the stored steps. `last` and `given`: those of the last request and of this one. */
export function mergeSteps(
  held: readonly PolicyStep[],
  last: readonly PolicyStep[],
  given: readonly PolicyStep[],
): PolicyStep[] {
  const successors = findSuccessors(last, given)
  const dropped = contactsOf(last).difference(contactsOf(given))
  const origins = new Set(last)
  const steps = held.flatMap((step): Merged[] => {
    const before = [...origins].find((one) => shareContact(one, step))
    if (before !== undefined) origins.delete(before)
    const asked = before && successors.get(before)
    const stays = (id: string) =>
      !dropped.has(id) && (!before?.contact_ids.includes(id) || asked?.contact_ids.includes(id))
    const added = asked?.contact_ids.filter((id) => !before?.contact_ids.includes(id)) ?? []
    const after_s = asked && asked.after_s !== before?.after_s ? asked.after_s : step.after_s
    const contact_ids = [...new Set([...added, ...step.contact_ids.filter(stays)])]
    return [{ ...step, after_s, contact_ids, asked }]
  })
  const kept = steps.filter((step) => targetIdsOf(step).length > 0)
  for (const [index, asked] of given.entries()) {
    if (kept.some((step) => step.asked === asked)) continue
    // If the customer has removed the step, only those who are new to it bring it back.
    const before = last.find((one) => successors.get(one) === asked)
    const contact_ids = asked.contact_ids.filter((id) => !before?.contact_ids.includes(id))
    const earlier = kept.findLastIndex((step) => given.slice(0, index).some((one) => one === step.asked))
    if (contact_ids.length > 0) insertAfter(kept, earlier, { ...asked, contact_ids, asked })
  }
  return kept.map(({ asked: _, ...step }) => step)
}

export function joinFirstStep(held: readonly PolicyStep[], contactIds: readonly string[]): PolicyStep[] {
  const [first = { after_s: 0, contact_ids: [] }, ...later] = held
  return [{ ...first, contact_ids: [...first.contact_ids, ...contactIds] }, ...later]
}

/** Stands in for the last request of a policy that has no record of it. */
export const onboardedPartOf = (
  held: readonly PolicyStep[],
  isOnboarded: (contactId: string) => boolean,
): PolicyStep[] =>
  held
    .map(({ after_s, contact_ids }) => ({ after_s, contact_ids: contact_ids.filter(isOnboarded) }))
    .filter(({ contact_ids }) => contact_ids.length > 0)

export const contactsOf = (steps: readonly PolicyStep[]): Set<string> =>
  new Set(steps.flatMap(({ contact_ids }) => contact_ids))

const shareContact = (a: PolicyStep, b: PolicyStep): boolean =>
  a.contact_ids.some((id) => b.contact_ids.includes(id))

/** What each step has become: with as many steps, the one in its place, or else the next with its people. */
function findSuccessors(last: readonly PolicyStep[], given: readonly PolicyStep[]) {
  const successors = new Map<PolicyStep, PolicyStep | undefined>()
  let from = 0
  for (const [index, step] of last.entries()) {
    const found = given.findIndex((one, place) => place >= from && shareContact(one, step))
    const next = given[from]
    const isReplaced = next !== undefined && !last.slice(index + 1).some((one) => shareContact(one, next))
    const place = last.length === given.length ? index : found < 0 && isReplaced ? from : found
    successors.set(step, given[place])
    from = Math.max(from, place + 1)
  }
  return successors
}

/** Inserts a step its own delay after that at `index`. The customer's steps there keep their times. */
function insertAfter(steps: Merged[], index: number, step: Merged): void {
  let { after_s } = step
  let place = index + 1
  for (let next = steps[place]; next !== undefined && next.asked === undefined; next = steps[++place]) {
    if (next.after_s > after_s) {
      next.after_s -= after_s
      break
    }
    after_s -= next.after_s
  }
  steps.splice(place, 0, { ...step, after_s })
}
