/**
 * The text of the alert page, ordered by what the recipient needs first: what is wrong, who is handling it,
 * and what they can do.
 */

import { formatDuration, hourMs, minuteMs } from '../../../common/durations.ts'
import { flapMsMax } from '../../core/alerting/flapping.ts'
import { type Outage, outageOf } from '../../core/history/outage.ts'
import { showDiagnosis } from '../../core/incidents/shown-diagnosis.ts'
import { whereText } from '../../core/incidents/where-text.ts'
import { clockTime, shortTime } from '../../core/notifications/short-time.ts'
import { cutTo } from '../../core/text/tidy.ts'
import { outageDuration } from '../../core/text/uptime.ts'
import type { NextCall } from '../../flow/alerting/next-call.ts'
import { outageTimesOf } from '../../store/incidents/incidents.ts'
import type { Story } from './story.ts'

export type Screen = {
  tone: 'bad' | 'unsure' | 'good' | 'idle'
  /** The status prefix that an SMS would have at this moment. */
  mark: string
  name: string
  /** Says who has acknowledged the incident, or that it is over. Null if neither applies. */
  settled: string | null
  /** What is or was wrong, and since when. */
  facts: string[]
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
  /** The incident to link to, unless the page is about many. */
  incident_id?: string | undefined
}

export function screenOf(story: Story): Screen {
  const { incident, link } = story
  const { monitor_name, resolved_at } = incident
  const isOfMany = link.kind === 'fleet' || link.kind === 'blind'
  const details = detailsOf(story, isOfMany)
  const incident_id = isOfMany ? undefined : incident.id
  const nothingToDo = { have: null, next: null, nobody: null, details, incident_id }
  if (resolved_at !== null) return { ...nothingToDo, name: monitor_name, ...ending(story, resolved_at) }
  const settled = acknowledgementOf(story)
  const open: Screen = {
    ...nothingToDo,
    tone: incident.kind === 'down' ? 'bad' : 'unsure',
    mark: markOf(story),
    name: isOfMany ? 'Multiple monitors' : monitor_name,
    settled,
    facts: factsOf(story),
  }
  const isTheirs = link.is_operator
    ? isOfMany || incident.kind === 'unconfirmed'
    : story.group.some(({ id }) => id === incident.id)
  if (settled !== null || !isTheirs) return open
  return { ...open, have: effectOf(story), ...nextAlertOf(story) }
}

function effectOf({ link }: Story): string {
  if (link.kind === 'fleet') return 'Records in the incident log that you are investigating.'
  if (link.is_operator) return 'Delays customer alerts by an hour.'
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

function markOf({ link, incident, now_ms }: Story): string {
  if (link.kind === 'fleet') return 'FLEET'
  if (link.kind === 'blind') return 'BLIND'
  if (incident.kind === 'unconfirmed') return link.is_operator ? 'UNCONFIRMED' : 'MAYBE DOWN'
  return isFlap(incident, now_ms) ? 'UNSTABLE' : 'DOWN'
}

/** An unconfirmed incident has no outage, and lasts from its first failed test until it ends. */
const outageIn = ({ incident }: Story): Outage =>
  incident.kind === 'down'
    ? outageOf(outageTimesOf(incident))
    : { start_ms: incident.since_at, end_ms: incident.resolved_at, is_upper_bound: false }

function factsOf(story: Story): string[] {
  const { link, now_ms } = story
  if (link.kind === 'fleet') return fleetFacts(story)
  const { start_ms, is_upper_bound } = outageIn(story)
  const start = time(start_ms, story) + (is_upper_bound ? ' at the earliest' : '')
  const since = `Since ${start}, for ${howLong(now_ms - start_ms)}.`
  if (link.kind === 'blind')
    return [
      since,
      'Too few probes are healthy to tell whether mail works. Check the probes and reference servers.',
    ]
  return [since, causeOf(story, causeMax)]
}

/** The cause is truncated to keep the buttons visible. The full server response appears below them. */
const causeMax = 130

function causeOf({ incident }: Story, most = Number.POSITIVE_INFINITY): string {
  const text = cutTo(incident.cause.text, most)
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`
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

function acknowledgementOf(story: Story): string | null {
  const { link, incident, events } = story
  const noted = events.find(({ type }) => type === 'fleet_acknowledged')
  if (link.kind === 'fleet')
    return noted === undefined ? null : `You acknowledged this at ${time(noted.at, story)}.`
  if (link.is_operator && story.put_off_ms !== null && incident.kind === 'unconfirmed')
    return (
      `Acknowledged at ${time(story.put_off_ms, story)}. Customers are alerted an hour later if it ` +
      'lasts.'
    )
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
  if (isOfMany) return [code]
  const hasSeveral = new Set(incident.vantages.map(({ region }) => region)).size > 1
  const regionsWith = (verdict: string) =>
    [...new Set(incident.vantages.filter(({ vote }) => vote === verdict).map(({ region }) => region))].join(
      ', ',
    )
  if (incident.resolved_at !== null) return [code]
  const diagnosis = showDiagnosis(incident.cause)
  const all: Screen['details'] = [
    ['Full cause', incident.cause.text.length > causeMax ? [causeOf(story)] : []],
    ['Where', [(diagnosis && whereText(diagnosis)) ?? '']],
    [adviceTerm, [diagnosis?.advice ?? '']],
    code,
    ['Failing from', hasSeveral ? [regionsWith('fail')] : []],
    ['Working from', hasSeveral ? [regionsWith('pass')] : []],
  ]
  return all.filter(([, lines]) => lines.join('') !== '')
}

function ending(story: Story, endedMs: number): Pick<Screen, 'tone' | 'mark' | 'facts' | 'settled'> {
  const { kind } = story.incident
  const outage = outageIn(story)
  const end_ms = outage.end_ms ?? endedMs
  const how = story.events.findLast(({ type }) => type in endings)?.type ?? 'resolved'
  const isBack = how === 'resolved'
  const whenMs = isBack ? end_ms : endedMs
  const prefix =
    isBack && kind === 'unconfirmed' ? 'Enough probes are reporting again. No outage as of' : endings[how]
  const back = kind === 'unconfirmed' ? 'CONFIRMED OK' : 'UP'
  return {
    tone: isBack ? 'good' : 'idle',
    mark: isBack ? back : 'CLOSED',
    settled:
      isBack && isFlap(story.incident, endedMs)
        ? 'This incident is over, but the monitor is flapping. It may fail again until you get UP.'
        : 'This incident is over. No action is needed.',
    facts: [
      `${prefix} ${time(whenMs, story)}.`,
      `It lasted ${outageDuration({ ...outage, end_ms })}, from ${time(outage.start_ms, story)}.`,
    ],
  }
}

const endings: Record<string, string> = {
  resolved: 'Working again since',
  resolved_by_hand: 'Resolved manually at',
  monitor_deleted: 'No longer monitored since',
  monitor_paused: 'Monitoring was paused at',
  target_changed: 'The target was changed at',
  root_key_replaced: 'The root key was replaced at',
}
