/** "Somebody else at night", which saves the user from building the schedules for it by hand. */
import { dayMs, isoTime } from '../../../../common/durations.ts'
import type { PolicyStep } from '../../../core/alerting/escalation.ts'
import { weekdays } from '../../../core/monitors/maintenance.ts'
import type { Contact } from '../../api/resources.ts'
import { browser } from '../../browser.ts'
import type { OnCallHours } from '../../costs/alerting.ts'
import { hoursText } from '../../costs/hours.ts'
import { loadRecipients } from '../../costs/recipients.ts'
import { Field } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import type { FieldError, Values } from '../../forms/values.ts'
import { Toggle } from '../../parts/toggle.tsx'
import type { Session } from '../../state/session.tsx'
import { browserZone } from '../../text/time.ts'

/** It is kept among the form's values, but is no setting of the policy. */
type Night = { contact_id?: string; from: string; to: string }

/** A step has at most five schedules: that of the night, and one for each contact of the day. */
const dayContactsMax = 4
const nameLengthMax = 120
const fullHours = Array.from({ length: 24 }, (_, hour) => `${String(hour).padStart(2, '0')}:00`)

function dayContactsOf({ steps }: Values): string[] {
  const { contact_ids = [], schedule_ids = [] } = (steps as Partial<PolicyStep>[])[0] ?? {}
  return schedule_ids.length === 0 && contact_ids.length <= dayContactsMax ? contact_ids : []
}

type Props = { contacts: readonly Contact[]; addContact: (then: (id: string) => void) => () => void }

export function NightFields({ contacts, addContact }: Props) {
  const { values, set } = useForm()
  const night = values.night as Night | undefined
  const byDay = dayContactsOf(values)
  if (byDay.length === 0 && night === undefined) return null
  const others = contacts.filter(({ id }) => id !== byDay.join())
  const hoursBut = (other: string | undefined) =>
    fullHours.filter((id) => id !== other).map((id) => ({ id, name: id }))
  return (
    <>
      <Toggle
        label="Alert somebody else at night"
        isOn={night !== undefined}
        onChange={(isOn) => set('night', isOn ? { from: '22:00', to: '07:00' } : undefined)}
      />
      {night && (
        <>
          <div class="field-wide pick">
            <Field name="night.contact_id" label="Contact for nights" options={others} />
            <button type="button" class="button" onClick={addContact((id) => set('night.contact_id', id))}>
              New contact for nights
            </button>
          </div>
          <Field name="night.from" options={hoursBut(night.to)} />
          <Field name="night.to" label="Until" options={hoursBut(night.from)} />
          <p class="field-wide field-hint">
            Every night, in {browserZone()}. Saving turns this into schedules, where you can add weekends or a
            rotation.
          </p>
        </>
      )}
    </>
  )
}

export function nightErrors(values: Values): FieldError[] {
  const night = values.night as Night | undefined
  const error = (message: string) => [{ field: 'night.contact_id', message }]
  const byDay = dayContactsOf(values)
  if (night === undefined) return []
  if (byDay.length === 0)
    return error(`needs one to ${dayContactsMax} contacts for the day in step 1, and no schedule there`)
  return night.contact_id === undefined || night.contact_id === byDay.join() ? error('must not be empty') : []
}

/** The schedules that the form's values ask for. Until they are created, they have provisional ids. */
export function plannedSchedules(values: Values, contacts: readonly Pick<Contact, 'id' | 'name'>[]) {
  const { contact_id, from, to } = (values.night ?? {}) as Night
  const plan = (title: string, id: string, hours: { from: string; to: string }) => ({
    id: `${title} ${id}`,
    name: `${title}: ${contacts.find((one) => one.id === id)?.name}`.slice(0, nameLengthMax),
    time_zone: browserZone(),
    contact_ids: [id],
    hours: { days: [...weekdays], ...hours },
  })
  if (contact_id === undefined) return []
  return [
    ...dayContactsOf(values).map((id) => plan('Days', id, { from: to, to: from })),
    plan('Nights', contact_id, { from, to }),
  ]
}

/** The schedules take the place of the first step's contacts. */
export const withSchedules = (steps: PolicyStep[], schedule_ids: string[]): PolicyStep[] =>
  steps.map((step, index) =>
    index === 0 && schedule_ids.length > 0 ? { ...step, contact_ids: [], schedule_ids } : step,
  )

const dutyOf = ({ contact_ids, hours, time_zone }: OnCallHours): string =>
  JSON.stringify([contact_ids, hoursText(hours), time_zone])

/** An equal schedule is used again, so that neither a second policy nor a second attempt adds a copy. */
export async function withNightSchedules(
  { night: _, ...body }: Values,
  values: Values,
  customer_id: string,
  session: Session,
): Promise<Values> {
  if (values.night === undefined) return body
  const { contacts, schedules } = await loadRecipients(session, customer_id)
  const nowMs = Math.round(browser.wallMs() + session.serverOffsetMs)
  // In the past, so that the night that is running now is covered too.
  const start_date = isoTime(nowMs - 3 * dayMs).slice(0, 10)
  const ids = []
  for (const { id, ...planned } of plannedSchedules(values, contacts)) {
    const equal = schedules.find(
      (one) => dutyOf(one) === dutyOf({ id, ...planned }) && Date.parse(one.start_date) <= nowMs,
    )
    const turns = { rotation: 'weekly' as const, start_date, handover_time: planned.hours.from }
    ids.push(
      (equal ?? (await session.api.send('POST', '/schedules', { customer_id, ...planned, ...turns }))).id,
    )
  }
  return { ...body, steps: withSchedules(values.steps as PolicyStep[], ids) }
}
