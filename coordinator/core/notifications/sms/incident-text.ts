/** The SMS about one monitor's incident. */
import { delayText } from '../../incidents/delay.ts'
import type { SystemFacts } from '../../monitors/mail-system.ts'
import { outageDuration } from '../../text/uptime.ts'
import { closings, type IncidentAlert, type NotificationFacts } from '../alert.ts'
import { briefly } from '../brief.ts'
import type { Keyword } from '../keywords.ts'
import { endedOutage, startOf } from '../outage-times.ts'
import { clockTime } from '../short-time.ts'
import { part, type SmsPart } from './compose.ts'
import { mentions } from './names.ts'
import {
  agreementOf,
  causeParts,
  codeOf,
  codeToAcknowledge,
  escalationOf,
  namedOf,
  type SmsOutline,
  sentence,
  sentenceBrief,
  since,
  timeOf,
} from './outline.ts'

type Ended = NotificationFacts & { resolved_ms: number }

/** The parts of an SMS such as DOWN or UP. compose.ts fits them into one message. */
export function incidentOutline(alert: IncidentAlert): SmsOutline {
  switch (alert.type) {
    case 'down':
      return down(alert)
    case 'maybe_down':
      return withCause('MAYBE DOWN', alert, [
        escalationOf(alert),
        part('note', '. Not confirmed'),
        agreementOf(alert),
        since(alert),
        codeToAcknowledge(alert),
      ])
    case 'unconfirmed':
      return withCause('UNCONFIRMED', alert, [
        part('note', '. Too few usable results'),
        since(alert),
        codeToAcknowledge(alert),
      ])
    // These two are never an SMS, but have a title.
    case 'diagnosis':
      return withCause('DIAGNOSIS', alert, [codeOf(alert)])
    case 'acknowledged':
      return withCause('ACKNOWLEDGED', alert, [codeOf(alert)])
    case 'reminder':
      return withCause('STILL DOWN', alert, [
        part('cause', `. Acknowledged by ${alert.by}`, '. Acknowledged'),
        since(alert),
        codeOf(alert),
      ])
    case 'past':
      return withCause('WAS DOWN', alert, [
        part('fixed', `. Over after ${lasted(alert, alert.ended_ms)}`),
        timeOf(alert.outage?.is_upper_bound ? ', began after ' : ', began ', startOf(alert), alert),
        { ...agreementOf(alert), role: 'extra' },
        codeOf(alert),
      ])
    case 'not_watched':
      return notWatched(alert, alert.others)
    case 'resolved':
      return resolved(alert)
    case 'confirmed_ok':
      return confirmedOk(alert)
    case 'closed':
      return ending('CLOSED', alert, [
        timeOf(' at ', alert.resolved_ms, alert),
        part('cause', `: ${closings[alert.by]}`),
      ])
  }
}

const withCause = (keyword: Keyword, facts: NotificationFacts, rest: SmsPart[]): SmsOutline => ({
  keyword,
  named: namedOf(facts),
  why: facts.brief,
  parts: [...causeParts(facts.brief ?? sentenceBrief(facts.cause)), ...rest],
})

const ending = (keyword: Keyword, facts: NotificationFacts, parts: SmsPart[]): SmsOutline => ({
  keyword,
  named: namedOf(facts),
  parts: [...parts, codeOf(facts)],
})

const lasted = (facts: NotificationFacts, endMs: number): string => outageDuration(endedOutage(facts, endMs))

function down(facts: NotificationFacts): SmsOutline {
  const { system, flapping, up_from_ms, time_zone = 'UTC' } = facts
  // The recovery notification of a flapping monitor waits.
  const upFrom = flapping && up_from_ms !== undefined ? clockTime(up_from_ms, time_zone) : null
  const monitor_name = system ? nameIn(system, facts) : facts.monitor_name
  return withCause(flapping ? 'UNSTABLE' : 'DOWN', { ...facts, monitor_name }, [
    ...(system ? [...othersOf(system, 'down'), part('note', ...statusOf(system.others.well, 'up'))] : []),
    escalationOf(facts),
    agreementOf(facts),
    ...(upFrom ? [part('time', `. Down again, no UP before ${upFrom}`, `. No UP before ${upFrom}`)] : []),
    since(facts),
    codeToAcknowledge(facts),
  ])
}

/** `Acme SMTP` */
function nameIn({ name, part: own }: SystemFacts, { diagnosis, is_service }: NotificationFacts): string {
  // What a reporter has seen says which mail is affected.
  if (diagnosis?.source === 'reporter' && !is_service) return name
  return mentions(own, name) ? own : `${name} ${own}`
}

const statusOf = (names: readonly string[], how: string): string[] =>
  names.length === 0 ? [] : [`; ${names.join(', ')} ${how}`]

/** `; IMAP down; round trip unknown` */
const othersOf = ({ others: { down, unclear } }: SystemFacts, how: string): SmsPart[] => [
  ...(down.length === 0 ? [] : [part('monitors', ...statusOf(down, how), `; ${down.length} more ${how}`)]),
  part('note', ...statusOf(unclear, 'unknown')),
]

const areOthersUp = ({ others: { down, unclear }, has_slow }: SystemFacts): boolean =>
  down.length + unclear.length === 0 && !has_slow

function resolved(facts: Ended): SmsOutline {
  const { system, passing_regions: passing, delay } = facts
  if (delay?.state === 'ongoing')
    return ending('SLOW', facts, [part('cause', `: ${delayText(delay)}`), since(facts)])
  const monitor_name = system && areOthersUp(system) ? system.name : facts.monitor_name
  const from = `. ${facts.is_service ? 'OK' : 'Mail OK'} from: ${passing.join(', ')}`
  return ending('UP', { ...facts, monitor_name }, [
    timeOf(' since ', facts.resolved_ms, facts),
    part('time', `, after ${lasted(facts, facts.resolved_ms)}`),
    ...(system ? othersOf(system, 'still down') : []),
    ...(delay ? [part('note', sentence(delayText(delay)))] : []),
    ...(facts.has_one_location || passing.length === 0 ? [] : [part('note', from)]),
  ])
}

/** To the customer, about the first monitor that cannot be evaluated. `others`: how many more there are. */
function notWatched(facts: NotificationFacts, others: number): SmsOutline {
  const why = briefly('we cannot tell whether mail works')
  const parts = [...causeParts(why), since(facts), part('note', '. We are working on it')]
  return { ...ending('NOT WATCHED', facts, parts), why, more: others > 0 ? ` and ${others} more` : '' }
}

function confirmedOk(facts: Ended): SmsOutline {
  const works = facts.is_service ? 'the service is up' : 'mail is working'
  const forms = facts.is_partial
    ? [facts.failing_regions.join(', '), 'some locations']
        .filter(Boolean)
        .map((where) => `no outage, but tests still fail from ${where}`)
    : [`enough probes are reporting, ${works}`, works]
  return ending('CONFIRMED OK', facts, [timeOf(' at ', facts.resolved_ms, facts), ...causeParts({ forms })])
}
