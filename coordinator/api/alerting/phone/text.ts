/**
 * The text of the alert page, ordered by what the recipient needs first: what is wrong, who is handling it,
 * and what they can do.
 */

import { formatDuration, hourMs, minuteMs } from '../../../../common/durations.ts'
import { flapMsMax } from '../../../core/alerting/flapping.ts'
import { paragraphsOf } from '../../../core/incidents/account/account.ts'
import type { Delay } from '../../../core/incidents/delay.ts'
import { showDiagnosis } from '../../../core/incidents/shown-diagnosis.ts'
import { whereText } from '../../../core/incidents/where-text.ts'
import type { Keyword } from '../../../core/notifications/keywords.ts'
import { clockTime, shortTime } from '../../../core/notifications/short-time.ts'
import { cutTo } from '../../../core/text/tidy.ts'
import type { NextCall } from '../../../flow/alerting/next-call.ts'
import type { Story } from './story.ts'

export type Screen = {
  tone: 'bad' | 'unsure' | 'good' | 'idle'
  /** The status prefix that an SMS would have at this moment. */
  mark: Keyword | 'TEST OVER'
  name: string
  /** Says who has acknowledged the incident, or that it is over. Null if neither applies. */
  settled: string | null
  /** What is or was wrong, and since when. */
  facts: string[]
  /** The rest of the incident's account, which must not push the buttons off the screen. */
  more?: string[] | undefined
  /** Describes the effect of acknowledging. Null if the incident cannot be acknowledged. */
  have: string | null
  /** The incidents to acknowledge, if there are others besides the link's own. */
  codes?: string[]
  /** Nothing is left to acknowledge, but the recipient can still confirm that the message has arrived. */
  asksForArrival?: boolean
  /** Who can be alerted next, or null if nobody can. */
  next: { call: NextCall; note: string } | null
  /** Why nobody can be alerted next. Shown instead of `next`. */
  nobody: string | null
  details: [string, string[]][]
  /** The page is about one open incident, so it shows that incident's escalation. */
  has_ladder?: boolean | undefined
  /** The incident to link to in the dashboard. */
  incident_id?: string | undefined
}

export function screenOf(story: Story): Screen {
  const { incident, link } = story
  const { monitor_name, resolved_at } = incident
  const isOfMany = link.kind === 'fleet' || link.kind === 'blind'
  const details = detailsOf(story, isOfMany)
  const incident_id = isOfMany || !story.has_sign_in ? undefined : incident.id
  const nothingToDo = { have: null, next: null, nobody: null, details, incident_id }
  if (resolved_at !== null) return { ...nothingToDo, name: monitor_name, ...ending(story, resolved_at) }
  const settled = acknowledgementOf(story)
  const open: Screen = {
    ...nothingToDo,
    tone: incident.kind === 'down' ? 'bad' : 'unsure',
    mark: markOf(story),
    name: isOfMany ? 'Multiple monitors' : monitor_name,
    settled,
    ...factsOf(story),
    has_ladder: !isOfMany,
  }
  const isTheirs = link.is_operator
    ? isOfMany || incident.kind === 'unconfirmed'
    : story.group.some(({ id }) => id === incident.id)
  if (settled !== null || !isTheirs) return open
  return { ...open, have: effectOf(story), ...nextAlertOf(story) }
}

function effectOf({ link }: Story): string {
  if (link.kind === 'fleet') return 'Records in the incident log that you are investigating.'
  if (link.is_operator) return 'Delays customer alerts about the failures so far by an hour.'
  if (link.is_team) return "Stops the team's escalation. The customer's own goes on."
  return 'Stops the escalation: nobody else is alerted.'
}

/** Includes the date only if the time is 12 hours or more from now. */
export const time = (ms: number, { now_ms, time_zone }: Story): string =>
  Math.abs(now_ms - ms) < 12 * hourMs ? clockTime(ms, time_zone) : shortTime(ms, time_zone)
/** Rounds down to whole minutes, unless the duration is under a minute. */
export const howLong = (ms: number): string =>
  formatDuration(ms < minuteMs ? ms : Math.floor(ms / minuteMs) * minuteMs)

const isFlap = ({ flapping, since_at }: Story['incident'], atMs: number): boolean =>
  flapping && atMs < since_at + flapMsMax

function markOf({ link, incident, now_ms }: Story): Keyword {
  if (link.kind === 'fleet') return 'FLEET'
  if (link.kind === 'blind') return 'BLIND'
  if (incident.kind === 'unconfirmed') return link.is_operator ? 'UNCONFIRMED' : 'MAYBE DOWN'
  return isFlap(incident, now_ms) ? 'UNSTABLE' : 'DOWN'
}

/** A longer cause is cut, to keep the buttons visible. It appears in full below them. */
const causeMax = 140

function factsOf(story: Story): Pick<Screen, 'facts' | 'more'> {
  const { link, incident, account, now_ms } = story
  if (link.kind === 'fleet') return { facts: fleetFacts(story) }
  if (link.kind === 'blind')
    return {
      facts: [
        `Since ${time(incident.since_at, story)}, for ${howLong(now_ms - incident.since_at)}.`,
        'Too few probes are healthy to tell whether mail works. Check the probes and reference servers.',
      ],
    }
  const { outage, cause } = account
  return {
    facts: [outage, cutTo(cause, causeMax)].filter(Boolean),
    // An acknowledgement is at the top of the page.
    more: paragraphsOf({
      ...account,
      outage: '',
      cause: cause.length > causeMax ? cause : '',
      acknowledgement: '',
    }),
  }
}

function fleetFacts(story: Story): string[] {
  const held = story.events.find(({ type }) => type === 'page_held_by_fleet_guard')?.detail
  const many = held === undefined ? 'Many' : `${held.failing} of ${held.watched}`
  const until = typeof held?.until === 'string' ? ` at ${time(Date.parse(held.until), story)}` : ''
  return [
    `${many} mail domains are failing at once. The fault may be ours: check the probes.`,
    `Customers whose mail is still down will be alerted${until}.`,
  ]
}

const postponedText = 'Customers are alerted an hour later if it lasts, and as usual of a new outage.'

function acknowledgementOf(story: Story): string | null {
  const { link, incident, events } = story
  const noted = events.find(({ type }) => type === 'fleet_acknowledged')
  if (link.kind === 'fleet')
    return noted === undefined ? null : `You acknowledged this at ${time(noted.at, story)}.`
  if (link.is_operator && story.put_off_ms !== null) {
    const since =
      incident.kind === 'down'
        ? 'The outage has been confirmed since, so the customer is alerted as usual.'
        : postponedText
    return `Acknowledged at ${time(story.put_off_ms, story)}. ${since}`
  }
  if (incident.acknowledged_at === null) return null
  const by = incident.acknowledged_by ?? ''
  const nobody = link.is_team ? 'Nobody else on the team' : 'Nobody else'
  const took = `acknowledged this at ${time(incident.acknowledged_at, story)}. ${nobody} will be alerted.`
  if (by === link.who) return `You ${took} You will be notified when it is resolved.`
  if (story.acknowledged_by_unnamed_key) return `Someone ${took} This was done on the dashboard.`
  return `${by === 'operator' ? 'The operator' : by} ${took}`
}

function nextAlertOf(story: Story): Pick<Screen, 'next' | 'nobody'> {
  const { link, next, now_ms } = story
  if (link.is_operator) return { next: null, nobody: null }
  if (next === null) return { next: null, nobody: 'There is nobody else to alert.' }
  const who = next.names.join(', ')
  if (next.held) return { next: null, nobody: 'No alerts are sent during maintenance.' }
  if (next.due_ms <= now_ms) return { next: null, nobody: `${who} is being alerted now.` }
  return {
    next: { call: next, note: `Alerts ${who} now, without waiting.` },
    nobody: null,
  }
}

export const codeTerm = 'Code'
export const adviceTerm = 'What to do'

function detailsOf(story: Story, isOfMany: boolean): Screen['details'] {
  const { incident } = story
  const code: Screen['details'][number] = [codeTerm, [incident.code]]
  if (isOfMany || incident.resolved_at !== null) return [code]
  const diagnosis = showDiagnosis(incident.cause)
  const all: Screen['details'] = [
    ['Where', [(diagnosis && whereText(diagnosis)) ?? '']],
    [adviceTerm, [diagnosis?.advice ?? '']],
    code,
  ]
  return all.filter(([, lines]) => lines.join('') !== '')
}

function ending(
  { incident, account, events, is_delay_over }: Story,
  endedMs: number,
): Pick<Screen, 'tone' | 'mark' | 'facts' | 'settled'> {
  const told = { facts: paragraphsOf(account) }
  if (incident.ending !== 'resolved')
    return {
      ...told,
      tone: 'idle',
      mark: 'CLOSED',
      settled: 'This incident was closed. The problem may still exist.',
    }
  const delay = events.find(({ type }) => type === 'resolved')?.detail.delay as Delay | undefined
  if (delay?.state === 'ongoing' && !is_delay_over)
    return {
      ...told,
      tone: 'idle',
      mark: 'SLOW',
      settled: 'The outage is over, but mail was still slow then.',
    }
  return {
    ...told,
    tone: 'good',
    mark: incident.kind === 'unconfirmed' ? 'CONFIRMED OK' : 'UP',
    settled: isFlap(incident, endedMs)
      ? 'This incident is over, but the monitor is flapping. It may fail again until you get UP.'
      : 'This incident is over. No action is needed.',
  }
}
