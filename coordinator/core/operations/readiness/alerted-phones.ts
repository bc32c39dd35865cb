/** Finds steps of the policies in use that alert nobody, and phones that no SMS has reached. */
import { alertsOneOf, contactsIn, type Rotations, type UsedPolicy } from './targets.ts'

export type ContactPhone = { contact_id: string; address: string }
/** `step`: 1 is the first. */
export type SilentStep = { policy_id: string; step: number }

/**
 * `reached`: phones at which an SMS is known to have arrived. `reachable`: the contacts that have a working
 * method on another channel.
 */
export function reviewPhones(
  policies: readonly UsedPolicy[],
  phones: readonly ContactPhone[],
  reached: readonly ContactPhone[],
  isValidNumber: (address: string) => boolean,
  reachable: ReadonlySet<string>,
  rotations: Rotations,
): { silent: SilentStep[]; untested: ContactPhone[] } {
  const withPhone = new Set(
    phones.flatMap(({ contact_id, address }) => (isValidNumber(address) ? contact_id : [])),
  )
  const reaches = alertsOneOf(withPhone.union(reachable), rotations)
  const silent = policies.flatMap(({ id, steps }) =>
    steps.flatMap((step, index) => (reaches(step) ? [] : [{ policy_id: id, step: index + 1 }])),
  )
  const keyOf = ({ contact_id, address }: ContactPhone) => `${contact_id} ${address}`
  const arrived = new Set(reached.map(keyOf))
  const alerted = contactsIn(policies, rotations)
  const untested = phones.filter((phone) => alerted.has(phone.contact_id) && !arrived.has(keyOf(phone)))
  const [valid, invalid] = [true, false].map((wanted) =>
    untested.filter(({ address }) => isValidNumber(address) === wanted),
  )
  // Wrong numbers come first.
  return { silent, untested: [...(invalid ?? []), ...(valid ?? [])] }
}
