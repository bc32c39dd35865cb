/** What a change of a policy, a contact or a schedule makes worse for alerts. Pure. */
import { type EscalationPolicy, type PolicyStep, targetIdsOf } from '../../core/alerting/escalation.ts'
import type { Contact, Destination, Schedule } from '../api/resources.ts'
import { channelTitle } from '../text/destinations.ts'
import { delayText } from '../text/policy.ts'
import type { Cost } from './cost.ts'
import { hoursText, minutesOnCall, weekMinutes } from './hours.ts'

type Reachable = Pick<Destination, 'kind'> & Partial<Pick<Destination, 'disabled'>>
export type OnCallHours = Pick<Schedule, 'id' | 'name' | 'hours' | 'time_zone' | 'contact_ids'>
export type Recipients = {
  contacts: readonly (Pick<Contact, 'id' | 'name'> & { methods: readonly Reachable[] })[]
  schedules: readonly OnCallHours[]
  /** The channels that lack a gateway or an account. */
  unusable: readonly string[]
}

const working = (destinations: readonly Reachable[], unusable: readonly string[]) =>
  destinations.filter(({ kind, disabled }) => !disabled && !unusable.includes(kind))

const canAlert = (id: string, { contacts, unusable }: Recipients): boolean =>
  working(contacts.find((one) => one.id === id)?.methods ?? [], unusable).length > 0

const channelsOf = (destinations: readonly Reachable[]): string =>
  [...new Set(destinations.map(({ kind }) => channelTitle(kind)))].join(', ')

/** For a contact, and for the alerts about Mailscout. */
export function destinationCosts(
  what: string,
  before: readonly Reachable[],
  after: readonly Reachable[],
  unusable: readonly string[],
): Cost[] {
  const worked = working(before, unusable)
  if (worked.length === 0 || working(after, unusable).length > 0) return []
  const notSetUp = channelsOf(after.filter(({ kind }) => unusable.includes(kind)))
  return [
    {
      what,
      before: channelsOf(worked),
      after: notSetUp ? `None: ${notSetUp} is not set up in Settings` : 'None',
    },
  ]
}

export function scheduleCosts(before: OnCallHours, after: OnCallHours, known: Recipients): Cost[] {
  const left = minutesOnCall(after.hours)
  const isMoved = Boolean(after.hours) && after.time_zone !== before.time_zone
  const losesHours = isMoved || [...minutesOnCall(before.hours)].some((minute) => !left.has(minute))
  const when = ({ hours, time_zone }: OnCallHours) =>
    hoursText(hours) + (isMoved && hours ? `, ${time_zone}` : '')
  const unreachable = after.contact_ids.filter(
    (id) => !before.contact_ids.includes(id) && !canAlert(id, known),
  )
  const names = known.contacts.filter(({ id }) => unreachable.includes(id)).map(({ name }) => name)
  return [
    ...(losesHours
      ? [{ what: 'This schedule alerts somebody', before: when(before), after: `only ${when(after)}` }]
      : []),
    ...(names.length > 0
      ? [
          {
            what: `Turns for ${names.join(' and ')}`,
            before: 'none',
            after: 'alert nobody, for lack of a working destination',
          },
        ]
      : []),
  ]
}

/** When each contact and schedule is first alerted, counted from the start of the incident. */
function delaysOf(steps: readonly PolicyStep[]): Map<string, number> {
  const delays = new Map<string, number>()
  let afterS = 0
  for (const step of steps) {
    afterS += step.after_s
    for (const id of targetIdsOf({ ...step, contact_ids: step.contact_ids ?? [] }))
      if (!delays.has(id)) delays.set(id, afterS)
  }
  return delays
}

/** Hours of a week in which the steps can reach nobody. Schedules in several time zones are not compared. */
function silentHours(steps: readonly PolicyStep[], known: Recipients): number {
  const named = delaysOf(steps)
  if ([...named.keys()].some((id) => canAlert(id, known))) return 0
  const used = known.schedules.filter(
    ({ id, contact_ids }) => named.has(id) && contact_ids.some((one) => canAlert(one, known)),
  )
  if (new Set(used.map(({ time_zone }) => time_zone)).size > 1) return 0
  const covered = new Set(used.flatMap(({ hours }) => [...minutesOnCall(hours)]))
  return Math.ceil((weekMinutes - covered.size) / 60)
}

export function policyCosts(before: EscalationPolicy, after: EscalationPolicy, known: Recipients): Cost[] {
  const silentBefore = silentHours(before.steps, known)
  const silentAfter = silentHours(after.steps, known)
  const silence = (hours: number) =>
    hours === 0 ? 'none' : hours === weekMinutes / 60 ? 'all the time' : `${hours} hours a week`
  const stopsRepeating = before.repeat_until_acknowledged && !after.repeat_until_acknowledged
  return [
    ...(silentAfter > silentBefore
      ? [{ what: 'Time with nobody to alert', before: silence(silentBefore), after: silence(silentAfter) }]
      : []),
    ...delayCosts(before.steps, after.steps, known),
    ...(stopsRepeating
      ? [{ what: 'If nobody acknowledges', before: 'the alerts go on', after: 'the alerts stop' }]
      : []),
  ]
}

function delayCosts(before: readonly PolicyStep[], after: readonly PolicyStep[], known: Recipients): Cost[] {
  const was = delaysOf(before)
  const will = delaysOf(after)
  const later = (what: string, beforeS = 0, afterS = 0): Cost[] =>
    afterS > beforeS ? [{ what, before: delayText(beforeS), after: delayText(afterS) }] : []
  const isStillOnCall = (id: string) =>
    known.schedules.some((one) => will.has(one.id) && one.contact_ids.includes(id))
  const ofEach = [...known.contacts, ...known.schedules].flatMap(({ id, name }) => {
    const what = `${name} is alerted`
    const beforeS = was.get(id)
    if (beforeS === undefined) return []
    // Somebody who is merely replaced by somebody else is no loss.
    const isDropped = !will.has(id) && !isStillOnCall(id) && after.length < before.length
    return isDropped
      ? [{ what, before: delayText(beforeS), after: 'never' }]
      : later(what, beforeS, will.get(id))
  })
  const keepsFirst = [...was].some(
    ([id, afterS]) => afterS === before[0]?.after_s && will.get(id) === after[0]?.after_s,
  )
  return [
    ...(keepsFirst ? [] : later('The first alert is sent', before[0]?.after_s, after[0]?.after_s)),
    ...ofEach,
  ]
}
