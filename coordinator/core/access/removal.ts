/** What becomes of policies and schedules when a contact leaves. Null means that it needs a replacement. */
import { dayMs, isoTime } from '../../../common/durations.ts'
import type { PolicyStep } from '../alerting/escalation.ts'
import type { OnCallSchedule, Override } from '../alerting/on-call/shifts.ts'

/** Without `everywhere`, the replacement takes only the places in which nobody would be left. */
export type Departure = { contactId: string; replacementId?: string | undefined; everywhere?: boolean }

function membersAfter(ids: string[], departure: Departure, mayBeEmpty: boolean): string[] | null {
  const { contactId, replacementId, everywhere } = departure
  if (!ids.includes(contactId)) return ids
  const others = ids.filter((id) => id !== contactId)
  if (!everywhere && (mayBeEmpty || others.length > 0)) return others
  return replacementId === undefined ? null : ids.map((id) => (id === contactId ? replacementId : id))
}

/** No step is dropped, because running escalations refer to steps by their position. */
export function stepsAfter(steps: readonly PolicyStep[], departure: Departure): PolicyStep[] | null {
  const changed = steps.map((step) => {
    const ids = membersAfter(step.contact_ids, departure, Boolean(step.schedule_ids?.length))
    return ids && { ...step, contact_ids: [...new Set(ids)] }
  })
  return changed.every((step) => step !== null) ? changed : null
}

export function scheduleAfter(
  schedule: OnCallSchedule,
  departure: Departure,
  nowMs: number,
): Pick<OnCallSchedule, 'contact_ids' | 'overrides'> | null {
  const contact_ids = membersAfter(schedule.contact_ids, departure, false)
  const overrides = schedule.overrides.map((override) => overrideAfter(schedule, override, departure, nowMs))
  if (contact_ids === null || !overrides.every((parts) => parts !== null)) return null
  return { contact_ids, overrides: overrides.flat() }
}

function overrideAfter(
  { hours, start_date }: OnCallSchedule,
  override: Override,
  departure: Departure,
  nowMs: number,
): Override[] | null {
  if (override.contact_id !== departure.contactId || Date.parse(override.ends_at) <= nowMs) return [override]
  const startMs = Math.max(nowMs, Date.parse(override.starts_at))
  // In any time zone, the first turn begins within two days of the start date.
  const isCoveredByRotation = hours === null && startMs >= Date.parse(start_date) + 2 * dayMs
  const ids = membersAfter([override.contact_id], departure, isCoveredByRotation)
  return ids?.map((contact_id) => ({ ...override, contact_id, starts_at: isoTime(startMs) })) ?? null
}
