/** Loads the contacts and schedules that policies refer to. */

import type { EscalationPolicy } from '../../core/alerting/escalation.ts'
import type { RunInput } from '../../core/alerting/inputs.ts'
import { readSchedules } from '../../store/alerting/schedules.ts'
import { readContacts } from '../../store/alerting/subjects.ts'
import type { Sql } from '../../store/db/connection.ts'

/** Also loads the contacts that own the methods in `methodIds`. */
export async function readPeople(
  sql: Sql,
  ownerId: string,
  policies: readonly Pick<EscalationPolicy, 'steps'>[],
  methodIds: readonly string[] = [],
): Promise<Pick<RunInput, 'contacts' | 'schedules'>> {
  const steps = policies.flatMap((policy) => policy.steps)
  const scheduleIds = [...new Set(steps.flatMap(({ schedule_ids = [] }) => schedule_ids))]
  const schedules = scheduleIds.length === 0 ? [] : await readSchedules(sql, ownerId, scheduleIds)
  const contactIds = new Set([
    ...[...steps, ...schedules].flatMap(({ contact_ids }) => contact_ids),
    ...schedules.flatMap(({ overrides }) => overrides.map(({ contact_id }) => contact_id)),
  ])
  const contacts = await readContacts(sql, ownerId, [...contactIds], [...new Set(methodIds)])
  return {
    contacts: new Map(contacts.map((contact) => [contact.id, contact])),
    schedules: new Map(schedules.map((schedule) => [schedule.id, schedule])),
  }
}
