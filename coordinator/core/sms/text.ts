/**
 * The text of SMS alerts: what failed, since when, the cause, which locations agree, and the incident
 * code. Names, causes and lists may be shortened, but never the facts. A cause always keeps enough room for
 * the start of the server's response (core/incidents/cause.ts puts the event and the response first).
 * Causes and lists come last, because the repeat marker takes its room from the end.
 */

import { formatDuration } from '../../../common/durations.ts'
import { delayText } from '../incidents/delay.ts'
import { closings, type NotificationFacts, type Zoned } from '../notifications/alert.ts'
import { endedOutage, startOf, type Timed } from '../notifications/outage-times.ts'
import { hourAndMinute, shortTime } from '../notifications/short-time.ts'
import { outageDuration, outageLength } from '../text/uptime.ts'
import {
  causeOf,
  codeOf,
  codeToAcknowledge,
  compose,
  fixed,
  labeledList,
  nameOf,
  type Piece,
  type SmsText,
  timed,
} from './fit-text.ts'
import { allOrNothing, areOthersUp, othersNow, partOf, stillOthers, systemName } from './system-text.ts'

/** ` since 03:12 UTC 24 Nov`, or `, last OK 03:07 UTC 24 Nov` if the outage may have begun then. */
function since(facts: Timed & Zoned): Piece {
  const time = shortTime(startOf(facts), facts.time_zone)
  if (facts.outage?.is_upper_bound) return timed(`, last OK ${time}`, ` after ${time}`)
  return timed(` since ${time}`, ` ${time}`)
}

/** `linkRoom`: how much to leave free for a link, here and below. */
export function downText(facts: NotificationFacts, linkRoom = 0): SmsText {
  const state = facts.flapping ? 'UNSTABLE ' : 'DOWN '
  const { system } = facts
  const name = system ? systemName(system) : nameOf(facts)
  // What a reporter has seen says which mail is affected, so the monitor's part needs no room.
  const cause = system && !facts.brief_cause ? partOf(system, facts) : [causeOf(facts)]
  const what = system ? [...cause, ...othersNow(system)] : cause
  return compose(
    [
      state,
      name,
      since(facts),
      nextUpHint(facts),
      ': ',
      ...what,
      agreeingRegions(facts),
      codeToAcknowledge(facts),
    ],
    linkRoom,
  )
}

/** Says that the recovery notification of a flapping monitor will be delayed. */
function nextUpHint({ flapping, up_from_ms, time_zone }: NotificationFacts): Piece {
  if (!flapping || up_from_ms === undefined) return fixed('')
  const time = hourAndMinute(up_from_ms, time_zone)
  return fixed(`, down again, no UP before ${time}`, `, down, no UP before ${time}`)
}

const locations = ({ has_one_location }: NotificationFacts, lead: string, names: string): Piece =>
  has_one_location ? fixed('') : labeledList(lead, names)

function agreeingRegions(facts: NotificationFacts): Piece {
  const passing = facts.passing_regions.length === 0 ? '' : `; ${regions(facts.passing_regions)} ok`
  return locations(facts, '. Seen by: ', regions(facts.failing_regions) + passing)
}

export function resolvedText(facts: NotificationFacts & { resolved_ms: number }): SmsText {
  const { system, passing_regions, delay } = facts
  const late = delay === undefined ? '' : `. ${delayText(delay)}`
  if (delay?.state === 'ongoing') return compose(['SLOW ', nameOf(facts), since(facts), late, codeOf(facts)])
  const when = [timed(` since ${shortTime(facts.resolved_ms, facts.time_zone)}`), after(facts)]
  const back = locations(
    facts,
    facts.is_service ? '. OK from: ' : '. Mail OK from: ',
    regions(passing_regions),
  )
  if (!system) return compose(['UP ', nameOf(facts), ...when, allOrNothing(late), back, codeOf(facts)])
  const name = areOthersUp(system) ? systemName(system) : nameOf(facts)
  const who = passing_regions.length === 0 ? [] : [back]
  return compose(['UP ', name, ...when, ...stillOthers(system), allOrNothing(late), ...who, codeOf(facts)])
}

export function stillOpenText(facts: NotificationFacts & { by: string }): SmsText {
  const who = labeledList('. Acknowledged by ', facts.by)
  return compose(['STILL DOWN ', nameOf(facts), since(facts), ': ', causeOf(facts), who, codeOf(facts)])
}

/** The outage was over before the recipient could be alerted. */
export function pastText(facts: NotificationFacts & { ended_ms: number }): SmsText {
  const [length, brief] = lasted(facts, facts.ended_ms)
  const who = locations(facts, '. Seen by: ', regions(facts.failing_regions))
  return compose([
    'WAS DOWN ',
    nameOf(facts),
    timed(` ${shortTime(startOf(facts), facts.time_zone)}`),
    fixed(` for ${length}, reported late: `, ` for ${brief}: `),
    causeOf(facts),
    who,
    codeOf(facts),
  ])
}

/** To the operator: many mail systems fail at once, so the problem is probably ours. */
export function massOutageText(
  { failing, watched, time_zone }: { failing: number; watched: number } & Zoned,
  untilMs: number,
  code: string,
  linkRoom = 0,
): SmsText {
  const share = watched === 0 ? '' : ` of ${watched}`
  const what = `FLEET ${failing}${share} mail domains failing at once`
  const when = shortTime(untilMs, time_zone)
  const held = timed(`. Customer alerts held until ${when}`, `, alerts held until ${when}`)
  return compose(
    [what, held, fixed('. Check the probes', '. Check probes'), codeToAcknowledge({ code })],
    linkRoom,
  )
}

/** To the operator: the whole mass outage ended while alerts were held. */
export function massOutageOverText(
  outage: Zoned & { failing: number; since_ms: number; code: string },
): SmsText {
  return compose([
    `FLEET OVER ${outage.failing} mail domains failed`,
    timed(` at ${shortTime(outage.since_ms, outage.time_zone)}`),
    ' and recovered during the hold. Held alerts go only to webhooks',
    codeOf(outage),
  ])
}

/** To the operator: many monitors cannot be evaluated. */
export function monitoringOutageText(unevaluated: number, code: string, linkRoom = 0): SmsText {
  const what = `BLIND ${unevaluated} or more monitors have unknown status: too few healthy probes`
  const advice = '. Check the probes and reference servers'
  return compose([fixed(`${what}${advice}`, what), codeToAcknowledge({ code })], linkRoom)
}

/** `unjudged`: how many monitors still cannot be evaluated. */
export function monitoringOutageOverText(
  outage: Zoned & {
    code: string
    since_ms: number
    over_ms: number
    unjudged: number
  },
): SmsText {
  const { since_ms, over_ms, unjudged, time_zone } = outage
  const left = unjudged === 0 ? 'monitoring has resumed' : `monitoring has resumed, ${unjudged} still unknown`
  return compose([
    timed(`BLIND OVER at ${shortTime(over_ms, time_zone)}`),
    `, after ${formatDuration(over_ms - since_ms)}: ${left}`,
    codeOf(outage),
  ])
}

/** A person closed the incident, or its target is no longer monitored. This is not a recovery. */
export function closedText(
  facts: NotificationFacts & { resolved_ms: number },
  by: keyof typeof closings,
): SmsText {
  const when = timed(` at ${shortTime(facts.resolved_ms, facts.time_zone)}`)
  return compose(['CLOSED ', nameOf(facts), when, after(facts), ': ', closings[by], codeOf(facts)])
}

/** To the operator: it is unknown whether the customer's mail works. */
export function unconfirmedText(facts: NotificationFacts, linkRoom = 0): SmsText {
  const why = fixed(', too few healthy probes: ', ': ')
  return compose(
    ['UNCONFIRMED ', nameOf(facts), since(facts), why, causeOf(facts), codeToAcknowledge(facts)],
    linkRoom,
  )
}

/** To the customer: tests fail, but the outage could not be confirmed. */
export function maybeDownText(facts: NotificationFacts, linkRoom = 0): SmsText {
  const seenBy = locations(facts, '. Seen by: ', regions(facts.failing_regions))
  return compose(
    [
      'MAYBE DOWN ',
      nameOf(facts),
      since(facts),
      fixed(', not confirmed: ', ', unconfirmed: '),
      causeOf(facts),
      seenBy,
      codeToAcknowledge(facts),
    ],
    linkRoom,
  )
}

/** To the customer, about the first monitor that cannot be evaluated. `others`: how many more there are. */
export function notWatchedText(
  facts: Pick<NotificationFacts, 'monitor_name' | 'since_ms' | 'code' | 'time_zone'> & { others: number },
  linkRoom = 0,
): SmsText {
  const more = facts.others > 0 ? ` and ${facts.others} more` : ''
  const what = fixed(
    'we cannot tell whether mail works. We are working on it',
    'we cannot tell if mail works',
  )
  return compose(['NOT WATCHED ', nameOf(facts), more, since(facts), ': ', what, codeOf(facts)], linkRoom)
}

export function unconfirmedResolvedText(facts: NotificationFacts & { resolved_ms: number }): SmsText {
  const what = facts.is_service ? 'the service is up' : 'mail is working'
  const when = timed(` at ${shortTime(facts.resolved_ms, facts.time_zone)}`)
  const status = facts.is_partial
    ? [
        ': no outage, but tests still fail from ',
        causeOf({ cause: facts.failing_regions.join(', ') || 'some locations' }),
      ]
    : [`: enough probes are reporting, ${what}`]
  return compose(['CONFIRMED OK ', nameOf(facts), when, ...status, codeOf(facts)])
}

/** In full, and in fewer letters. */
function lasted(facts: NotificationFacts, endMs: number): [string, string] {
  const outage = endedOutage(facts, endMs)
  const length = outageLength(outage.end_ms - outage.start_ms)
  return [outageDuration(outage), outage.is_upper_bound ? `max ${length}` : length]
}

function after(facts: NotificationFacts & { resolved_ms: number }): Piece {
  const [length, brief] = lasted(facts, facts.resolved_ms)
  return fixed(`, after ${length}`, `, after ${brief}`)
}

const regions = (names: string[]): string => (names.length === 0 ? 'none' : names.join(', '))
