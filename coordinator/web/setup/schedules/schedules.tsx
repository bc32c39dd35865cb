import { useLayoutEffect, useRef } from 'preact/hooks'
import { currentStartDate } from '../../../core/on-call/shifts.ts'
import { isTimeZone } from '../../../core/time/local-time.ts'
import type { Contact, Schedule } from '../../api/resources.ts'
import { Choices, Field } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { withQuery } from '../../links.ts'
import { Empty, Loaded } from '../../parts/panel.tsx'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { Moment } from '../../parts/time.tsx'
import { useNow } from '../../state/hooks.ts'
import { useAll } from '../../state/lists.ts'
import { dayNames } from '../../text/maintenance.ts'
import type { Collection, FieldsProps } from '../collection.tsx'
import { Calendar } from './calendar.tsx'
import { Feed } from './feed.tsx'
import { Overrides } from './overrides.tsx'

export const schedules: Collection<Schedule> = {
  path: 'schedules',
  title: 'Schedules',
  one: 'schedule',
  about: 'Who is on call when. A step of an escalation policy can alert whoever that is.',
  owned: 'always',
  blank: () => ({
    time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
    rotation: 'weekly',
    handover_time: '09:00',
  }),
  Fields,
  Summary: ({ item: { on_call, next } }) => (
    <>
      {on_call === null ? (
        <span class="tone-warn strong">Nobody is on call</span>
      ) : (
        `On call: ${on_call.contact_name}`
      )}
      {next !== null && (
        <>
          . Next: {next.contact_name}, from <Moment time={next.starts_at} />
        </>
      )}
    </>
  ),
  Extra: ({ item, reload }) => (
    <>
      <Calendar schedule={item} />
      <Overrides schedule={item} onChange={reload} />
      <Feed schedule={item} onChange={reload} />
    </>
  ),
  DeleteWarning: () => <p>Its contacts are kept. Remove it from all escalation policies first.</p>,
}

/** Until the user types a first day, it follows the other fields, so that the first person is on call now. */
function useSuggestedStart(isNew: boolean): void {
  const { values, set } = useForm()
  const nowMs = useNow()
  const { time_zone = '', rotation = 'weekly', handover_time = '' } = values as Partial<Schedule>
  const isComplete = isNew && isTimeZone(time_zone) && /^\d\d?:\d\d$/.test(handover_time)
  const date = isComplete
    ? currentStartDate({ time_zone, rotation, handover_time: handover_time.padStart(5, '0') }, nowMs)
    : undefined
  const suggested = useRef<string | undefined>(undefined)
  useLayoutEffect(() => {
    if (date === undefined || values.start_date !== suggested.current) return
    suggested.current = date
    set('start_date', date)
  }, [date])
}

const officeHours = { days: ['mon', 'tue', 'wed', 'thu', 'fri'], from: '08:00', to: '18:00' }

function Fields({ customerId, isNew }: FieldsProps) {
  useSuggestedStart(isNew)
  const { values, set } = useForm()
  return (
    <>
      <Field name="name" />
      <Field name="time_zone" hint="Handovers keep their local time when the clocks change" />
      <Field name="rotation" options={optionsFrom({ weekly: 'Weekly', daily: 'Daily' })} hint="" />
      <Field name="start_date" />
      <Field name="handover_time" hint="24-hour format" />
      <Select
        label="Hours"
        options={optionsFrom({ all: 'All day', some: 'Only at certain times' })}
        value={values.hours ? 'some' : 'all'}
        onChange={(which) => set('hours', which === 'some' ? officeHours : null)}
      />
      {values.hours && (
        <>
          <Choices name="hours.days" label="Days" options={optionsFrom(dayNames)} />
          <Field name="hours.from" />
          <Field name="hours.to" />
        </>
      )}
      <Loaded of={useAll('/contacts', customerId)} what="the contacts">
        {(contacts) =>
          contacts.length === 0 ? (
            <Empty title="No contacts yet.">
              <a href={withQuery('#/contacts/new', { customer: customerId })}>Add a contact</a>
            </Empty>
          ) : (
            <Choices name="contact_ids" options={contacts} hint={orderHint(values.contact_ids, contacts)} />
          )
        }
      </Loaded>
      {!isNew && (
        <Field
          name="at_once"
          label="Changes take effect"
          none="At the next handover"
          options={optionsFrom({ true: 'At once' })}
          hint={
            values.at_once
              ? 'The first person takes over now, unless you change only times'
              : 'If you remove the person on call, the next one takes over now'
          }
        />
      )}
    </>
  )
}

function orderHint(ids: unknown, contacts: readonly Contact[]): string {
  const names = ((ids ?? []) as string[]).map((id) => contacts.find((contact) => contact.id === id)?.name)
  const order = names.length > 0 ? `: ${names.join(', ')}` : ''
  return `They take turns in the order in which you tick them${order}.`
}
