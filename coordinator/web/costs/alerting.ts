/** What a change of a policy, a contact or a schedule makes worse for alerts. Pure. */
import { type PolicyStep, targetIdsOf } from '../../core/alerting/escalation.ts'
import type { Contact, Destination, Schedule } from '../api/resources.ts'
import { channelTitle } from '../text/destinations.ts'
import { delayText } from '../text/policy.ts'
import type { Cost } from './cost.ts'
import { hoursText, minutesOnCall, weekMinutes } from './hours.ts'

type Way = Pick<Destination, 'kind'> & Partial<Pick<Destination, 'disabled'>>
export type Recipients = {
  contacts: readonly (Pick<Contact, 'id' | 'name'> & { methods: readonly Way[] })[]
  schedules: readonly Pick<Schedule, 'id' | 'name' | 'hours' | 'time_zone' | 'contact_ids'>[]
  hasSmsGateway: boolean
}

const working = (destinations: readonly Way[], hasSmsGateway: boolean) =>
  destinations.filter(({ kind, disabled }) => !disabled && (kind !== 'sms' || hasSmsGateway))

/** For a contact, and for the alerts about Mailscout. */
export function destinationCosts(
  what: string,
  before: readonly Way[],
  after: readonly Way[],
  hasSmsGateway: boolean,
): Cost[] {
  const worked = working(before, hasSmsGateway)
  if (worked.length === 0 || working(after, hasSmsGateway).length > 0) return []
  const onlySms = after.some(({ kind }) => kind === 'sms') && !hasSmsGateway
  return [
    {
      what,
      before: [...new Set(worked.map(({ kind }) => channelTitle(kind)))].join(', '),
      after: onlySms ? 'None, because there is no SMS gateway' : 'None',
    },
  ]
}

export function scheduleCosts(before: Pick<Schedule, 'hours'>, after: Pick<Schedule, 'hours'>): Cost[] {
  const left = minutesOnCall(after.hours)
  if ([...minutesOnCall(before.hours)].every((minute) => left.has(minute))) return []
  return [
    {
      what: 'This schedule alerts somebody',
      before: hoursText(before.hours),
      after: `only ${hoursText(after.hours)}`,
    },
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
function silentHours(
  steps: readonly PolicyStep[],
  { contacts, schedules, hasSmsGateway }: Recipients,
): number {
  const named = delaysOf(steps)
  const works = (id: string) =>
    working(contacts.find((one) => one.id === id)?.methods ?? [], hasSmsGateway).length > 0
  if ([...named.keys()].some(works)) return 0
  const used = schedules.filter(({ id, contact_ids }) => named.has(id) && contact_ids.some(works))
  if (new Set(used.map(({ time_zone }) => time_zone)).size > 1) return 0
  const covered = new Set(used.flatMap(({ hours }) => [...minutesOnCall(hours)]))
  return Math.ceil((weekMinutes - covered.size) / 60)
}

export function policyCosts(
  before: readonly PolicyStep[],
  after: readonly PolicyStep[],
  known: Recipients,
): Cost[] {
  const [was, will] = [delaysOf(before), delaysOf(after)]
  const later = (what: string, beforeS = 0, afterS = 0): Cost[] =>
    afterS > beforeS ? [{ what, before: delayText(beforeS), after: delayText(afterS) }] : []
  const ofEach = [...known.contacts, ...known.schedules].flatMap(({ id, name }) =>
    was.has(id) ? later(`${name} is alerted`, was.get(id), will.get(id)) : [],
  )
  const keepsFirst = [...was].some(
    ([id, afterS]) => afterS === before[0]?.after_s && will.get(id) === after[0]?.after_s,
  )
  const [silentBefore, silentAfter] = [silentHours(before, known), silentHours(after, known)]
  const silence = (hours: number) =>
    hours === 0 ? 'never' : hours === weekMinutes / 60 ? 'always' : `${hours} hours a week`
  return [
    ...(silentAfter > silentBefore
      ? [{ what: 'Nobody can be alerted', before: silence(silentBefore), after: silence(silentAfter) }]
      : []),
    ...(keepsFirst ? [] : later('The first alert is sent', before[0]?.after_s, after[0]?.after_s)),
    ...ofEach,
  ]
}
