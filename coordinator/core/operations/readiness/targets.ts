/** Everybody that policies in use may alert: their contacts, and all members of their on-call rotations. */
import type { PolicyStep } from '../../alerting/escalation.ts'

export type UsedPolicy = { id: string; steps: readonly PolicyStep[] }
/** By the id of the schedule. */
export type Rotations = ReadonlyMap<string, { contact_ids: readonly string[] }>

export function contactsIn(policies: readonly UsedPolicy[], rotations: Rotations): Set<string> {
  const contacts = new Set<string>()
  const schedules = new Set<string>()
  for (const { contact_ids, schedule_ids = [] } of policies.flatMap(({ steps }) => steps)) {
    for (const id of contact_ids) contacts.add(id)
    for (const id of schedule_ids) schedules.add(id)
  }
  return contacts.union(new Set([...schedules].flatMap((id) => rotations.get(id)?.contact_ids ?? [])))
}

/** Returns a predicate for whether a step may alert one of these contacts. */
export function alertsOneOf(contacts: ReadonlySet<string>, rotations: Rotations) {
  const hasOne = ({ contact_ids }: { contact_ids: readonly string[] }) =>
    contact_ids.some((id) => contacts.has(id))
  const schedules = new Set([...rotations].flatMap(([id, rotation]) => (hasOne(rotation) ? id : [])))
  return (step: PolicyStep): boolean =>
    hasOne(step) || (step.schedule_ids ?? []).some((id) => schedules.has(id))
}
