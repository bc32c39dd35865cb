/** Which steps of the policies in use ring nobody, and which phones no test SMS has reached. */
import type { PolicyStep } from '../escalation.ts'

export type UsedPolicy = { id: string; steps: readonly PolicyStep[] }
export type ContactPhone = { contact_id: string; address: string }
/** `step`: 1 is the first. */
export type SilentStep = { policy_id: string; step: number }

/**
 * `isPossible`: a phone may have that number. `reached`: phones for which somebody has said that a test SMS
 * arrived. `reachable`: the contacts that have a working method on another channel.
 */
export function reviewPhones(
  policies: readonly UsedPolicy[],
  phones: readonly ContactPhone[],
  reached: readonly ContactPhone[],
  isPossible: (address: string) => boolean,
  reachable: ReadonlySet<string> = new Set(),
): { silent: SilentStep[]; untested: ContactPhone[] } {
  const phonesOf = Map.groupBy(phones, ({ contact_id }) => contact_id)
  const ringing = (contactIds: readonly string[]) => contactIds.flatMap((id) => phonesOf.get(id) ?? [])
  const silent = policies.flatMap(({ id, steps }) =>
    steps.flatMap(({ contact_ids }, index) =>
      ringing(contact_ids).some(({ address }) => isPossible(address)) ||
      contact_ids.some((id) => reachable.has(id))
        ? []
        : [{ policy_id: id, step: index + 1 }],
    ),
  )
  const keyOf = ({ contact_id, address }: ContactPhone) => `${contact_id} ${address}`
  const arrived = new Set(reached.map(keyOf))
  const rung = new Set(policies.flatMap(({ steps }) => steps.flatMap(({ contact_ids }) => contact_ids)))
  const untested = phones.filter((phone) => rung.has(phone.contact_id) && !arrived.has(keyOf(phone)))
  const [possible, impossible] = [true, false].map((wanted) =>
    untested.filter(({ address }) => isPossible(address) === wanted),
  )
  // Wrong numbers come first.
  return { silent, untested: [...(impossible ?? []), ...(possible ?? [])] }
}
