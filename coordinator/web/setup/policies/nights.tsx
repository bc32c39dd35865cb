/** "Somebody else at night", which saves the user from building the schedules for it by hand. */
import { dayMs, isoTime } from '../../../../common/durations.ts'
import type { PolicyStep } from '../../../core/alerting/escalation.ts'
import { weekdays } from '../../../core/monitors/maintenance.ts'
import type { Contact } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { browser } from '../../browser.ts'
import { Field } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import type { Values } from '../../forms/values.ts'
import { Toggle } from '../../parts/toggle.tsx'
import type { Session } from '../../state/session.tsx'
import { browserZone } from '../../text/time.ts'

/** It is kept among the form's values, but is no setting of the policy. `key` makes a second attempt harmless. */
type Night = { key: string; contact_id?: string; from: string; to: string }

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
  if (dayContactsOf(values).length === 0) return null
  const hoursBut = (other: string | undefined) =>
    fullHours.filter((id) => id !== other).map((id) => ({ id, name: id }))
  return (
    <>
      <Toggle
        label="Alert somebody else at night"
        isOn={night !== undefined}
        onChange={(isOn) =>
          set('night', isOn ? { key: browser.randomId(), from: '22:00', to: '07:00' } : undefined)
        }
      />
      {night && (
        <>
          <div class="field-wide pick">
            <Field name="night.contact_id" label="Contact for nights" options={contacts} />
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

export const nightErrors = (values: Values) =>
  values.night && dayContactsOf(values).length > 0 && !(values.night as Night).contact_id
    ? [{ field: 'night.contact_id', message: 'must not be empty' }]
    : []

/** Creates the schedules, and puts them in the place of the first step's contacts. */
export async function withNightSchedules(
  { night: _, ...body }: Values,
  values: Values,
  customer_id: string,
  { api, serverOffsetMs }: Session,
): Promise<Values> {
  const { key, contact_id, from, to } = (values.night ?? {}) as Night
  const byDay = dayContactsOf(values)
  if (contact_id === undefined || byDay.length === 0) return body
  const add = async (title: string, id: string, hours: { from: string; to: string }) => {
    const { name } = await api.get(apiUrl('/contacts/:id', { id }))
    const schedule = {
      customer_id,
      name: `${title}: ${name}`.slice(0, nameLengthMax),
      time_zone: browserZone(),
      contact_ids: [id],
      rotation: 'weekly' as const,
      // In the past, so that the night that is running now is covered too.
      start_date: isoTime(Math.round(browser.wallMs() + serverOffsetMs) - 3 * dayMs).slice(0, 10),
      handover_time: to,
      hours: { days: [...weekdays], ...hours },
    }
    return (await api.send('POST', '/schedules', schedule, [key, title, id, from, to].join('-'))).id
  }
  const schedule_ids = []
  for (const id of byDay) schedule_ids.push(await add('Days', id, { from: to, to: from }))
  schedule_ids.push(await add('Nights', contact_id, { from, to }))
  const [first, ...later] = values.steps as PolicyStep[]
  return { ...body, steps: [{ ...first, contact_ids: [], schedule_ids }, ...later] }
}
