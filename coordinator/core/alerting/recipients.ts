/** Resolves policy steps to recipients at one point in time: their contacts and the people on call. */

import type { EscalationPolicy, StepTargets } from './escalation.ts'
import type { Contact, Method, RunInput } from './inputs.ts'
import { type OnCallSchedule, shiftsIn } from './on-call/shifts.ts'

export class Recipients {
  readonly #contacts: RunInput['contacts']
  readonly #shifts = new Map<string, { contact_id: string | undefined; changes_ms: number }>()

  /** Finds on-call handovers up to `untilMs`. */
  constructor(
    { contacts, schedules, now_ms }: Pick<RunInput, 'contacts' | 'schedules' | 'now_ms'>,
    untilMs = now_ms + 1,
  ) {
    this.#contacts = contacts
    const shiftOf = (schedule: OnCallSchedule) => {
      const [shift] = shiftsIn(schedule, { start_ms: now_ms, end_ms: untilMs })
      return shift?.start_ms === now_ms
        ? { contact_id: shift.contact_id, changes_ms: shift.end_ms }
        : { contact_id: undefined, changes_ms: shift?.start_ms ?? untilMs }
    }
    for (const [id, schedule] of schedules) this.#shifts.set(id, shiftOf(schedule))
  }

  contactsOf({ contact_ids, schedule_ids = [] }: StepTargets = { contact_ids: [] }): Contact[] {
    const onCall = schedule_ids.flatMap((id) => this.#shifts.get(id)?.contact_id ?? [])
    return [...new Set([...contact_ids, ...onCall])].flatMap((id) => this.#contacts.get(id) ?? [])
  }

  /** Leaves out disabled methods. */
  methodsOf = (step: StepTargets | undefined): Method[] =>
    this.contactsOf(step).flatMap(({ methods }) => methods.filter(({ is_disabled }) => !is_disabled))

  /** Whether some step of the policy would alert this contact, or whoever else has the address. */
  includes = ({ steps }: Pick<EscalationPolicy, 'steps'>, contactId: string, address: string): boolean =>
    steps
      .flatMap((step) => this.contactsOf(step))
      .some(({ id, methods }) => id === contactId || methods.some((method) => method.address === address))

  /** The methods of the first step that has any, for notifications that are sent only once. */
  first = (policy: Pick<EscalationPolicy, 'steps'> | null): Method[] =>
    policy?.steps.map(this.methodsOf).find((methods) => methods.length > 0) ?? []

  nextHandoverMs = ({ steps }: EscalationPolicy): number =>
    Math.min(
      ...steps.flatMap(({ schedule_ids = [] }) =>
        schedule_ids.flatMap((id) => this.#shifts.get(id)?.changes_ms ?? []),
      ),
    )
}

/** For an incident's log: the contacts' names, and by ID whose they are. */
export const recipientsOf = (methods: readonly Method[]) => ({
  to: [...new Set(methods.map(({ contact_name }) => contact_name))],
  to_ids: Object.fromEntries(methods.map(({ contact_id, contact_name }) => [contact_id, contact_name])),
})
