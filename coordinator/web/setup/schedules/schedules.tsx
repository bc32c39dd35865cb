import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { currentStartDate } from '../../../core/alerting/on-call/shifts.ts'
import { isTimeZone } from '../../../core/time/local-time.ts'
import type { Contact, Schedule } from '../../api/resources.ts'
import { browser } from '../../browser.ts'
import { scheduleCosts } from '../../costs/alerting.ts'
import { firstDayCosts, gapBeforeFirstDay } from '../../costs/first-day.ts'
import { loadRecipients } from '../../costs/recipients.ts'
import { Choices, Field, Switch } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { Ask, Folded } from '../../forms/layout.tsx'
import type { Values } from '../../forms/values.ts'
import { withQuery } from '../../links.ts'
import { Empty, Loaded } from '../../parts/panel.tsx'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { Moment } from '../../parts/time.tsx'
import { useNow } from '../../state/hooks.ts'
import { useAll } from '../../state/lists.ts'
import { dayNames } from '../../text/maintenance.ts'
import type { Collection, FieldsProps } from '../collection.tsx'
import { UnusedNotice } from '../policies/unused-notice.tsx'
import { Calendar } from './calendar.tsx'
import { Feed } from './feed.tsx'
import { Overrides } from './overrides.tsx'

export const schedules: Collection<Schedule> = {
  path: 'schedules',
  title: 'Schedules',
  one: 'schedule',
  about:
    'Who is on call when. A step of an escalation policy can alert whoever that is. To hand only the ' +
    'nights to somebody else, use the switch in the first step of the policy.',
  owned: 'always',
  blank: () => ({
    time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
    rotation: 'weekly',
    handover_time: '09:00',
  }),
  Fields,
  costsOfNew: (item, { serverOffsetMs }) => firstDayCosts(null, item, browser.wallMs() + serverOffsetMs),
  costs: async (before, after, session) => [
    ...firstDayCosts(before, { ...after, ...atOnceFor(after) }, browser.wallMs() + session.serverOffsetMs),
    ...scheduleCosts(before, after, await loadRecipients(session, before.customer_id)),
  ],
  prepare: async (body, values) =>
    'customer_id' in body || Object.keys(body).length === 0 ? body : { ...body, ...atOnceFor(values) },
  Lead: UnusedNotice,
  Summary: ({ item: { on_call, next, hours } }) => (
    <>
      {on_call === null ? (
        <span class={hours ? '' : 'tone-warn strong'}>Nobody is on call{hours && ' now'}</span>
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
  DeleteWarning: () => <p>No policy uses it. Its contacts are kept.</p>,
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

const isOfOne = ({ contact_ids = [] }: Values): boolean => (contact_ids as string[]).length <= 1

/** With one person there is no handover to wait for. */
const atOnceFor = (values: Values) => (isOfOne(values) ? { at_once: true } : {})

/** Until the user types a name, one like "Nights: Cy" follows the people who are ticked. */
function useFollowingName(contacts: readonly Contact[]): void {
  const { before, values, set } = useForm()
  const namesOf = (ids: unknown) => contactNames(ids, contacts).join(' and ')
  const people = namesOf(values.contact_ids)
  const named = useRef('')
  useLayoutEffect(() => {
    const suffix = `: ${named.current || namesOf(before.contact_ids)}`
    const name = String(values.name)
    if (people === '' || !name.endsWith(suffix)) return
    named.current = people
    set('name', `${name.slice(0, -suffix.length)}: ${people}`)
  }, [people])
}

/** Outside the fold, because a first day that is folded away can leave a gap too. */
function FirstDayGap({ isNew }: { isNew: boolean }) {
  const { before, values } = useForm()
  const stored = isNew ? null : (before as Schedule)
  const gap = gapBeforeFirstDay(stored, { ...(values as Schedule), ...atOnceFor(values) }, useNow())
  return gap && <p class="notice tone-warn field-wide">With this first day, nobody is on call for {gap}.</p>
}

const parts = optionsFrom({
  all: 'All day',
  nights: 'Nights',
  office: 'Office hours',
  some: 'Only at certain times',
})
const office = { days: ['mon', 'tue', 'wed', 'thu', 'fri'], from: '08:00', to: '18:00' }
const usualHours: Record<string, object> = {
  nights: { days: Object.keys(dayNames), from: '22:00', to: '07:00' },
  office,
  some: office,
}

function Fields({ customerId, isNew }: FieldsProps) {
  useSuggestedStart(isNew)
  const { values, set } = useForm()
  const [loading, reload] = useAll('/contacts', customerId)
  useFollowingName(loading.state === 'ready' ? loading.value : [])
  const [picked, setPart] = useState('some')
  const part = values.hours ? picked : 'all'
  const choosePart = (chosen: string) => {
    setPart(chosen === 'all' ? 'some' : chosen)
    set('hours', usualHours[chosen] ?? null)
  }
  const turns = (
    <>
      <Field
        name="rotation"
        label="A turn lasts"
        options={optionsFrom({ weekly: 'A week', daily: 'A day' })}
      />
      <Field name="handover_time" />
      <Field
        name="start_date"
        hint="The first contact’s first turn. Weekly handovers are on the same weekday"
      />
      <Field name="time_zone" hint="Times stay the same when the clocks change" />
    </>
  )
  return (
    <>
      <Ask title="Who is on call?">
        <Loaded of={[loading, reload]} what="the contacts">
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
      </Ask>
      <Ask title="When?">
        <div class="field-wide">
          <Select label="Hours" options={parts} value={part} onChange={choosePart} />
        </div>
        {values.hours && (
          <>
            <Field name="hours.from" />
            <Field name="hours.to" label="Until" hint="An earlier time is on the next day" />
            <Choices name="hours.days" label="Days" options={optionsFrom(dayNames)} />
          </>
        )}
        {!isOfOne(values) ? (
          turns
        ) : (
          <Folded title={`Time zone (${values.time_zone ?? 'none'}) and turns`}>{turns}</Folded>
        )}
        <FirstDayGap isNew={isNew} />
        {!isNew && !isOfOne(values) && (
          <Switch
            name="at_once"
            label="Apply changes at once"
            hint={
              values.at_once
                ? 'The first person takes over now, unless you change only times'
                : 'Otherwise they wait for the next handover, unless you remove the person on call'
            }
          />
        )}
      </Ask>
      <Ask title="What is it called?">
        <Field name="name" />
      </Ask>
    </>
  )
}

const contactNames = (ids: unknown, contacts: readonly Contact[]): string[] =>
  ((ids ?? []) as string[]).flatMap((id) => contacts.find((contact) => contact.id === id)?.name ?? [])

function orderHint(ids: unknown, contacts: readonly Contact[]): string {
  const names = contactNames(ids, contacts)
  return names.length > 1
    ? `They take turns in this order: ${names.join(', ')}`
    : 'Several take turns, in the order in which you tick them'
}
