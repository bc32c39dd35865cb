/** Builds the facts of a message, for one subject or as a summary of several. */

import { isService } from '../../../common/monitor-types/kinds.ts'
import type { VoteView } from '../evaluation/evidence.ts'
import { sawFailure } from '../evaluation/votes.ts'
import { causeFactsOf, withoutDoubt } from '../incidents/cause.ts'
import { briefCauseText, causeText } from '../incidents/cause-text.ts'
import { showDiagnosis } from '../incidents/shown-diagnosis.ts'
import { nameWithin } from '../monitors/mail-system.ts'
import type { Alert, IncidentAlert, NotificationFacts, SummaryAlert } from '../notifications/alert.ts'
import { startOf, type Timed } from '../notifications/outage-times.ts'
import { listOf } from '../notifications/summary.ts'
import { currentDelay } from './delay.ts'
import { isUnstable, steadyAfterMs } from './flapping.ts'
import type { IncidentSubject, RunInput, Subject } from './inputs.ts'
import type { Line } from './run-output.ts'

const regionsOf = (votes: readonly VoteView[]): string[] => [...new Set(votes.map(({ region }) => region))]

export function factsOf(
  { incident, monitor_name, since_ms }: IncidentSubject,
  votes = incident.votes,
): NotificationFacts {
  const { code, cause, flapping, outage } = incident
  const diagnosis = showDiagnosis(cause)
  return {
    monitor_name,
    code,
    cause: cause.text,
    ...(diagnosis && { diagnosis, brief_cause: briefCauseText(causeFactsOf(cause)) }),
    since_ms,
    ...(outage && { outage }),
    flapping,
    is_service: isService(incident.monitor_kind),
    failing_regions: regionsOf(votes.filter(({ vote }) => vote === 'fail')),
    passing_regions: regionsOf(votes.filter(({ vote }) => vote === 'pass')),
    ...(regionsOf([...incident.votes, ...votes]).length === 1 && { has_one_location: true }),
  }
}

function endOf(subject: IncidentSubject, type: 'resolved' | 'confirmed_ok'): IncidentAlert {
  const { by = 'resolved', recovered_ms = 0, votes = [] } = subject.end ?? {}
  const delay = currentDelay(subject)
  const resolved_ms = subject.progress.delay_over_ms ?? recovered_ms
  const facts = { ...factsOf(subject, votes), resolved_ms, ...(delay && { delay }) }
  return by === 'resolved' ? { type, ...facts } : { type: 'closed', ...facts, by }
}

export function unconfirmedEnd(subject: IncidentSubject): IncidentAlert {
  const failing_regions = regionsOf(subject.end?.votes.filter(sawFailure) ?? [])
  // An incident that lacked only results ends without votes.
  const isPartial = failing_regions.length > 0 || subject.incident.monitor_status === 'partial'
  return { ...endOf(subject, 'confirmed_ok'), ...(isPartial && { is_partial: true, failing_regions }) }
}

function incidentAlert(subject: IncidentSubject, kind: Line['kind'], nowMs: number): IncidentAlert {
  const { incident, acknowledged, end } = subject
  const facts = factsOf(subject)
  if (kind === 'resolved') return endOf(subject, 'resolved')
  if (kind === 'diagnosis') return { type: kind, ...facts }
  if (kind === 'past') return { type: 'past', ...facts, ended_ms: end?.recovered_ms ?? nowMs }
  if ((kind === 'acknowledged' || kind === 'reminder') && acknowledged !== null)
    return { type: kind, ...facts, by: acknowledged.by, acknowledged_ms: acknowledged.at_ms }
  if (incident.status === 'unconfirmed') {
    const failing_regions = regionsOf(incident.votes.filter(sawFailure))
    return { type: 'maybe_down', ...facts, cause: causeText(withoutDoubt(incident.cause)), failing_regions }
  }
  if (!isUnstable(subject, nowMs)) return { type: 'down', ...facts, flapping: false }
  return { type: 'down', ...facts, up_from_ms: nowMs + steadyAfterMs }
}

/** Flapping delays nothing for a program, so its events are ordinary ones. */
export function eventAbout(input: RunInput, line: Line): Alert {
  const alert = alertAbout(input, line)
  return alert.type === 'down' ? { ...alert, flapping: false } : alert
}

/** `named`: subjects with the first line's notification kind. `stillDown`, `ended`: the others. */
type Contents = { named: Subject[]; stillDown?: Subject[]; ended?: Subject[] }

export function alertAbout(input: RunInput, { subject, kind }: Line, contents?: Contents): Alert {
  const ofCustomer = input.is_team ? { customer: subject.customer } : {}
  if (subject.incident === null) return { ...subject.warning, ...ofCustomer }
  const alone = { ...incidentAlert(subject, kind, input.now_ms), ...ofCustomer }
  const { named = [], stillDown = [], ended = [] } = contents ?? {}
  // Omit the earlier outage of a monitor that is down again.
  const downAgain = new Set(
    [...stillDown, ...(kind === 'down' ? named : [])].map(({ monitor_id }) => monitor_id),
  )
  const over = (kind === 'resolved' ? named : ended).filter(({ monitor_id }) => !downAgain.has(monitor_id))
  // A customer's alert about one monitor already lists the other monitors of its mail system.
  const isListed = ({ mail_system_id: id, incident }: Subject) =>
    alone.type === 'down' &&
    !input.is_team &&
    id !== null &&
    id === subject.mail_system_id &&
    incident?.status === 'down'
  if (named.length <= 1 && stillDown.every(isListed) && (kind === 'resolved' || over.length === 0))
    return alone
  const all = [...named, ...stillDown, ...ended]
  const isShared = (key: 'mail_system_id' | 'monitor_id') =>
    all.every((one) => one[key] !== null && one[key] === subject[key])
  const system = isShared('mail_system_id') ? subject.mail_system_name : null
  const title = system ?? (isShared('monitor_id') ? subject.monitor_name : null)
  const place = title ?? commonest(all.map((one) => one.server_name ?? one.server ?? one.mail_system_name))
  const list = (subjects: Subject[]) =>
    listOf(
      subjects.map(({ monitor_name: name, customer }) => ({
        monitor_name: system === null ? name : nameWithin(system, name),
        ...(input.is_team && title === null && { customer }),
      })),
      place,
    )
  const delays = over.flatMap((one) => currentDelay(one) ?? [])
  const delay = delays.find(({ state }) => state === 'ongoing') ?? delays[0]
  const first = all.map(timesOf).reduce((a, b) => (startOf(b) < startOf(a) ? b : a), timesOf(subject))
  const isUnconfirmed = named.every(({ incident }) => incident?.status === 'unconfirmed')
  return {
    type: 'summary',
    of: kind === 'down' && isUnconfirmed ? 'maybe_down' : (kind as SummaryAlert['of']),
    place,
    is_server: title === null,
    ...(title !== null && ofCustomer),
    named: list(kind === 'resolved' ? [] : named),
    still_down: list(stillDown),
    up: list(oncePerMonitor(over.filter(({ end }) => end?.by === 'resolved'))),
    closed: list(over.filter(({ end }) => end?.by !== 'resolved')),
    ...(kind === 'resolved' && stillDown[0]?.incident
      ? { reason: stillDown[0].incident.cause.text, code: stillDown[0].incident.code }
      : {
          reason: alone.cause,
          reason_facts: (alone.type === 'maybe_down' ? withoutDoubt : causeFactsOf)(subject.incident.cause),
          advice: alone.diagnosis?.advice,
          code: alone.code,
        }),
    ...first,
    ...(named.every((one) => isUnstable(one, input.now_ms)) && { flapping: true }),
    ...(delay && { delay }),
    ...('acknowledged_ms' in alone && { by: alone.by }),
  }
}

const timesOf = ({ incident, since_ms }: Subject): Timed => ({
  since_ms,
  ...(incident?.outage && { outage: incident.outage }),
})

const oncePerMonitor = (subjects: readonly Subject[]): Subject[] => [
  ...new Map(subjects.map((subject) => [subject.monitor_id, subject])).values(),
]

const commonest = (names: (string | null)[]): string =>
  [...Map.groupBy(names, (name) => name)]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .find(([name]) => name)?.[0] ?? ''
