/** Builds the facts of a message, for one subject or as a summary of several. */

import { minuteMs, secondMs } from '../../../common/durations.ts'
import { isService } from '../../../common/monitor-types/kinds.ts'
import { mentionsIn, type Party, textsIn } from '../access/mentions.ts'
import { organizationOf } from '../domains/organization.ts'
import type { VoteView } from '../evaluation/evidence.ts'
import { sawFailure } from '../evaluation/votes.ts'
import { withoutDoubt } from '../incidents/cause.ts'
import { causeBrief } from '../incidents/cause-brief.ts'
import { causeText } from '../incidents/cause-text.ts'
import { showDiagnosis } from '../incidents/shown-diagnosis.ts'
import { nameWithin } from '../monitors/mail-system.ts'
import type {
  Agreement,
  Alert,
  IncidentAlert,
  NotificationFacts,
  SummaryAlert,
  Unacknowledged,
} from '../notifications/alert.ts'
import { startOf, type Timed } from '../notifications/outage-times.ts'
import { namedOf } from '../notifications/sms/outline.ts'
import { firstNamesOf } from '../notifications/sms/summary-text.ts'
import { fullNameOf, listOf } from '../notifications/summary.ts'
import { currentDelay } from './delay.ts'
import { isUnstable, steadyAfterMs } from './flapping.ts'
import type { AlertedIncident, AlertSubject, IncidentSubject, RunInput } from './inputs.ts'
import type { MessageLine } from './run-output.ts'

const regionsOf = (votes: readonly VoteView[]): string[] => [...new Set(votes.map(({ region }) => region))]

function agreementOf(incident: AlertedIncident, votes = incident.votes): Agreement {
  const location_count = regionsOf([...incident.votes, ...votes]).length
  return {
    failing_regions: regionsOf(votes.filter(({ vote }) => vote === 'fail')),
    passing_regions: regionsOf(votes.filter(({ vote }) => vote === 'pass')),
    location_count,
    ...(location_count === 1 && { has_one_location: true }),
  }
}

export function notificationFactsOf(
  { incident, monitor_name, domain, since_ms }: IncidentSubject,
  votes = incident.votes,
): NotificationFacts {
  const { code, cause, flapping, outage } = incident
  const diagnosis = showDiagnosis(cause)
  return {
    monitor_name,
    domain,
    code,
    cause: cause.text,
    brief: causeBrief(cause.facts, domain ?? undefined),
    ...(diagnosis && { diagnosis }),
    since_ms,
    ...(outage && { outage }),
    flapping,
    is_service: isService(incident.monitor_kind),
    ...agreementOf(incident, votes),
  }
}

function endOf(subject: IncidentSubject, type: 'resolved' | 'confirmed_ok'): IncidentAlert {
  const { by = 'resolved', recovered_ms = 0, votes = [] } = subject.end ?? {}
  const delay = currentDelay(subject)
  const resolved_ms = subject.progress.delay_over_ms ?? recovered_ms
  const facts = { ...notificationFactsOf(subject, votes), resolved_ms, ...(delay && { delay }) }
  return by === 'resolved' ? { type, ...facts } : { type: 'closed', ...facts, by }
}

/** CONFIRMED OK would hide an outage that was confirmed meanwhile. */
export function unconfirmedEnd(subject: IncidentSubject): IncidentAlert {
  if (subject.incident.status === 'down') return endOf(subject, 'resolved')
  const failing_regions = regionsOf(subject.end?.votes.filter(sawFailure) ?? [])
  // An incident that lacked only results ends without votes.
  const isPartial = failing_regions.length > 0 || subject.incident.monitor_status === 'partial'
  return { ...endOf(subject, 'confirmed_ok'), ...(isPartial && { is_partial: true, failing_regions }) }
}

function incidentAlert(subject: IncidentSubject, kind: MessageLine['kind'], nowMs: number): IncidentAlert {
  const { incident, acknowledged, end } = subject
  const facts = notificationFactsOf(subject)
  if (kind === 'resolved') return endOf(subject, 'resolved')
  if (kind === 'diagnosis') return { type: kind, ...facts }
  if (kind === 'past') return { type: 'past', ...facts, ended_ms: end?.recovered_ms ?? nowMs }
  if ((kind === 'acknowledged' || kind === 'reminder') && acknowledged !== null) {
    const { by, by_id, at_ms } = acknowledged
    return { type: kind, ...facts, by, ...(by_id && { by_id }), acknowledged_ms: at_ms }
  }
  if (incident.status === 'unconfirmed') {
    const failing_regions = regionsOf(incident.votes.filter(sawFailure))
    const cause = withoutDoubt(incident.cause)
    return {
      type: 'maybe_down',
      ...facts,
      cause: causeText(cause),
      brief: causeBrief(cause, subject.domain ?? undefined),
      failing_regions,
    }
  }
  if (!isUnstable(subject, nowMs)) return { type: 'down', ...facts, flapping: false }
  return { type: 'down', ...facts, up_from_ms: nowMs + steadyAfterMs }
}

/** Flapping delays nothing for a program, so its events are ordinary ones. */
export function eventAbout(input: RunInput, line: MessageLine): Alert {
  // A program could open a ticket or wake somebody for any other event.
  if (line.subject.drill) return { type: 'test' }
  const alert = alertAbout(input, line)
  return alert.type === 'down' ? { ...alert, flapping: false } : alert
}

/** `named`: subjects with the first line's notification kind. `stillDown`, `ended`: the others. */
type Contents = { named: AlertSubject[]; stillDown?: AlertSubject[]; ended?: AlertSubject[] }

/** A later step says how long the first alert has gone unanswered. */
function waitOf({ subject, kind, step = 0, round = 0 }: MessageLine, nowMs: number): Unacknowledged {
  if (step + round === 0) return {}
  const { progress, log } = subject
  const alerts = log.filter((entry) => entry.kind === kind && entry.recipient !== 'operator')
  const firstMs = progress.alerted_ms ?? Math.min(...alerts.map(({ written_ms }) => written_ms))
  // An outage that has just joined an escalation, or a step without a delay, has waited for nobody.
  if ((progress.last?.taken_ms ?? 0) < firstMs + secondMs) return {}
  const waitedMs = nowMs - firstMs
  // The first alert took a moment to send, which must not turn a step's minute into 58 s.
  const unitMs = [minuteMs, 5 * secondMs].find((ms) => waitedMs >= ms) ?? secondMs
  return { unacknowledged_ms: Math.round(waitedMs / unitMs) * unitMs }
}

/** Only what holds for all of them. */
function sharedAgreement(subjects: readonly AlertSubject[]): { agreement?: Agreement } {
  const all = subjects.map(({ incident }) =>
    incident?.status === 'down' ? agreementOf(incident) : undefined,
  )
  const keyOf = (one: Agreement | undefined) =>
    one && `${one.location_count} ${one.failing_regions.toSorted()} ${one.passing_regions.toSorted()}`
  const [agreement] = all
  return agreement && new Set(all.map(keyOf)).size === 1 ? { agreement } : {}
}

/** A mail system's monitors have different hosts, and the first one's may be the one that works. */
function sharedDomain(subjects: readonly AlertSubject[]): string | undefined {
  const domains = subjects.flatMap(({ domain }) => domain ?? [])
  return [domains, domains.map(organizationOf)].find((names) => new Set(names).size === 1)?.[0]
}

export function alertAbout(input: RunInput, line: MessageLine, contents?: Contents): Alert {
  const { subject, kind } = line
  const wait = waitOf(line, input.now_ms)
  const ofCustomer = input.is_team ? { customer: subject.customer } : {}
  if (subject.incident === null && subject.warning === null) return { ...subject.drill.alert, ...wait }
  if (subject.incident === null) return { ...subject.warning, domain: subject.domain, ...ofCustomer, ...wait }
  const alone = { ...incidentAlert(subject, kind, input.now_ms), ...ofCustomer, ...wait }
  const { named = [], stillDown = [], ended = [] } = contents ?? {}
  // Omit the earlier outage of a monitor that is down again.
  const downAgain = new Set(
    [...stillDown, ...(kind === 'down' ? named : [])].map(({ monitor_id }) => monitor_id),
  )
  const over = (kind === 'resolved' ? named : ended).filter(({ monitor_id }) => !downAgain.has(monitor_id))
  // A customer's alert about one monitor already lists the other monitors of its mail system.
  const isListed = ({ mail_system_id: id, incident }: AlertSubject) =>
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
  const list = (subjects: AlertSubject[]) => {
    const monitors = subjects.map(({ monitor_name: name, customer, domain }) => ({
      monitor_name: system === null ? name : nameWithin(system, name),
      ...(title === null && domain !== place && { domain }),
      ...(input.is_team && title === null && { customer }),
    }))
    return { ...listOf(monitors, place), first: firstNamesOf(monitors.map(namedOf)) }
  }
  const delays = over.flatMap((one) => currentDelay(one) ?? [])
  const delay = delays.find(({ state }) => state === 'ongoing') ?? delays[0]
  const first = all.map(timesOf).reduce((a, b) => (startOf(b) < startOf(a) ? b : a), timesOf(subject))
  const isUnconfirmed = named.every(({ incident }) => incident?.status === 'unconfirmed')
  const summary: SummaryAlert = {
    type: 'summary',
    of: kind === 'down' && isUnconfirmed ? 'maybe_down' : (kind as SummaryAlert['of']),
    place,
    is_server: title === null,
    ...(title !== null && { ...ofCustomer, domain: sharedDomain(all) }),
    named: list(kind === 'resolved' ? [] : named),
    still_down: list(stillDown),
    up: list(oncePerMonitor(over.filter(({ end }) => end?.by === 'resolved'))),
    closed: list(over.filter(({ end }) => end?.by !== 'resolved')),
    ...(kind === 'resolved' && stillDown[0]?.incident
      ? { reason: stillDown[0].incident.cause.text, code: stillDown[0].incident.code }
      : {
          reason: alone.cause,
          reason_facts:
            alone.type === 'maybe_down' ? withoutDoubt(subject.incident.cause) : subject.incident.cause.facts,
          advice: alone.diagnosis?.advice,
          code: alone.code,
        }),
    ...first,
    ...wait,
    ...(kind === 'down' && sharedAgreement(named)),
    ...(named.every((one) => isUnstable(one, input.now_ms)) && { flapping: true }),
    ...(delay && { delay }),
    ...('acknowledged_ms' in alone && { by: alone.by }),
  }
  const signed = 'by_id' in alone ? { ...summary, by_id: alone.by_id } : summary
  if (!input.is_team) return signed
  const cause = { of: [subject.customer.id], words: textsIn([summary.reason_facts, summary.advice]) }
  return { ...signed, mentions: mentionsIn(summary, [cause, ...all.map(partyOf)]) }
}

/** What a summary for the team may say of one subject. */
function partyOf(subject: AlertSubject): Party {
  const { customer, monitor_name, domain, mail_system_name, server, server_name, incident } = subject
  const names = [customer.name, monitor_name, fullNameOf(subject), domain, mail_system_name]
  return { of: [customer.id], words: [...names, server, server_name, incident?.cause.text] }
}

const timesOf = ({ incident, since_ms }: AlertSubject): Timed => ({
  since_ms,
  ...(incident?.outage && { outage: incident.outage }),
})

const oncePerMonitor = (subjects: readonly AlertSubject[]): AlertSubject[] => [
  ...new Map(subjects.map((subject) => [subject.monitor_id, subject])).values(),
]

const commonest = (names: (string | null)[]): string =>
  [...Map.groupBy(names, (name) => name)]
    .toSorted(([, a], [, b]) => b.length - a.length)
    .find(([name]) => name)?.[0] ?? ''
