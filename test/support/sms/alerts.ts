/** A sample of every keyword, worded by the alerting engine where it is the one that sends it. */

import { dayMs, minuteMs } from '../../../common/durations.ts'
import type { IncidentSubject, RunInput } from '../../../coordinator/core/alerting/inputs.ts'
import type { MessageLine } from '../../../coordinator/core/alerting/run-output.ts'
import { alertAbout, notificationFactsOf } from '../../../coordinator/core/alerting/wording.ts'
import type { CauseFacts } from '../../../coordinator/core/incidents/cause-facts.ts'
import { causeText } from '../../../coordinator/core/incidents/cause-text.ts'
import type { ReplyAnswerAlert } from '../../../coordinator/core/notifications/alert.ts'
import {
  type Alert,
  closings,
  type KeywordAlert,
  type WarningAlert,
} from '../../../coordinator/core/notifications/alert.ts'
import { endOfSummary } from '../../../coordinator/core/warnings/summary.ts'
import { outageCauses, ownCauses } from './causes.ts'
import { customer, domain, host, now_ms, regions, type Sample, since_ms } from './scene.ts'
import { warningAlert } from './warnings.ts'

const code = 'K7QX'
const refused: CauseFacts = { code: 'no_connection', reason_code: 'connection_refused', host }

/** An outage that the first two of three locations see. */
export function subjectWith(facts = refused, more: Partial<IncidentSubject> = {}): IncidentSubject {
  const votes = regions.map((region, index) => ({ region, vote: index < 2 ? 'fail' : 'pass' }))
  const outage = { start_ms: since_ms, end_ms: null, is_upper_bound: true }
  const cause = { facts, text: causeText(facts) }
  const incident = { status: 'down', code, cause, votes, outage, monitor_kind: 'roundtrip', flapping: false }
  const names = {
    monitor_id: 'm1',
    monitor_name: 'Mail',
    domain,
    customer,
    server_name: 'mx.hosting.example',
  }
  const state = {
    since_ms,
    opened_ms: now_ms,
    mail_system_id: null,
    progress: {},
    end: null,
    acknowledged: null,
  }
  return { ...names, ...state, incident, ...more } as IncidentSubject
}

type Options = Partial<MessageLine> & { is_team?: boolean; contents?: Parameters<typeof alertAbout>[2] }

export const alertOn = (
  subject: IncidentSubject,
  { is_team = false, contents, ...line }: Options = {},
): Alert => alertAbout({ now_ms, is_team } as RunInput, { subject, kind: 'down', ...line }, contents)

const subject = subjectWith()
const waiting = subjectWith(refused, {
  log: [],
  progress: { alerted_ms: now_ms - 10 * minuteMs, last: { step: 1, round: 0, taken_ms: now_ms } },
})
const facts = notificationFactsOf(subject)
const ended = {
  ...facts,
  resolved_ms: since_ms + 28 * minuteMs,
  failing_regions: [],
  passing_regions: regions,
}
const system = {
  name: 'Office',
  part: 'SMTP',
  others: { down: ['IMAP'], unclear: ['round trip'], well: ['POP3'] },
}

const hosted = ['Acme', 'Bakery', 'Clinic', 'Dental', 'Estate'].map((name) =>
  subjectWith(refused, {
    monitor_id: name,
    domain: `${name.toLowerCase()}.example`,
    customer: { id: name, name },
  }),
)
const parts = ['SMTP', 'IMAP'].map((name) =>
  subjectWith(refused, {
    monitor_id: name,
    monitor_name: name,
    mail_system_id: 's1',
    mail_system_name: 'Office',
  }),
)
const over = (all: IncidentSubject[], by: 'resolved' | 'monitor_paused' = 'resolved') =>
  all.map((one) => ({ ...one, end: { at_ms: now_ms, recovered_ms: now_ms, by, votes: [] } }))
const summary = (named: IncidentSubject[], options: Options = {}, stillDown: IncidentSubject[] = []) =>
  alertOn(named[0] ?? subject, { ...options, contents: { named, stillDown } })

const lost = warningAlert('mail_loss') as WarningAlert
const gathered = { ...(warningAlert('mail_rejected') as WarningAlert), summary: { count: 40, warnings: [] } }

/** These are in warnings.ts, or are never an SMS. */
type Elsewhere = KeywordAlert['type'] | 'fault' | 'diagnosis' | 'acknowledged'

const absence = {
  type: 'absence',
  since_ms,
  until_ms: since_ms + 130 * minuteMs,
  is_clock_jump: false,
  monitors: 3,
  untested: 3,
} as const
const drill = { type: 'drill', name: 'Mail on call', code: '5M2P' } as const
const ofDrill = { is_drill: true, code: drill.code, about: { name: drill.name, others: 0 } }
const other = { code: 'M3PA', name: 'Office IMAP', is_drill: false }

function answer(outcome: ReplyAnswerAlert['outcome'], given: Partial<ReplyAnswerAlert> = {}): Alert {
  const { waiting = [other] } = given
  const about = { name: 'Mail', domain, others: 0 }
  const facts = { outcome, gateway: 'twilio', code, about, is_drill: false, ...given }
  return { type: 'reply_answer', ...facts, waiting, waiting_count: waiting.length }
}

const byType: Record<Exclude<Alert['type'], Elsewhere>, Record<string, Alert>> = {
  down: {
    'first step': alertOn(subject),
    'second step': alertOn(waiting, { step: 1 }),
    'for staff': alertOn(subject, { is_team: true }),
    'second step, for staff': alertOn(waiting, { step: 1, is_team: true }),
    'named after its domain': alertOn({ ...subject, monitor_name: domain }),
    'named in another script': alertOn({ ...subject, monitor_name: 'Почта' }),
    'one location': { type: 'down', ...facts, has_one_location: true, time_zone: 'Europe/Berlin' },
    'since yesterday': { type: 'down', ...facts, now_ms: now_ms + dayMs },
    'in a mail system': { type: 'down', ...facts, system },
    flapping: { type: 'down', ...facts, flapping: true, up_from_ms: now_ms + 15 * minuteMs },
  },
  maybe_down: { '': { type: 'maybe_down', ...facts } },
  unconfirmed: { 'for staff': { type: 'unconfirmed', ...facts, customer } },
  not_watched: { '': { type: 'not_watched', ...facts, others: 12 } },
  reminder: { '': { type: 'reminder', ...facts, by: 'Night shift', acknowledged_ms: now_ms } },
  past: { '': { type: 'past', ...facts, ended_ms: ended.resolved_ms } },
  resolved: {
    '': { type: 'resolved', ...ended },
    'others still down': { type: 'resolved', ...ended, monitor_name: 'Office SMTP', system },
    'mail came late': { type: 'resolved', ...ended, delay: { state: 'over', took_ms: 7 * minuteMs } },
    'mail may come late': { type: 'resolved', ...ended, delay: { state: 'possible' } },
    'mail is still late': { type: 'resolved', ...ended, delay: { state: 'ongoing', took_ms: 7 * minuteMs } },
  },
  confirmed_ok: {
    '': { type: 'confirmed_ok', ...ended },
    partial: { type: 'confirmed_ok', ...ended, is_partial: true, failing_regions: ['Singapore'] },
  },
  closed: Object.fromEntries(
    Object.keys(closings).map((by) => [by, { type: 'closed', ...ended, by: by as keyof typeof closings }]),
  ),
  summary: {
    'a server': summary(hosted),
    'a server, for staff': summary(hosted.slice(1), { is_team: true }, hosted.slice(0, 1)),
    'second step': summary([waiting, ...hosted], { step: 1 }),
    'a mail system': summary(parts),
    reminder: summary(hosted, { kind: 'reminder' }),
    past: summary(over(hosted), { kind: 'past' }),
    'partly up': summary(over(parts.slice(1)), { kind: 'resolved' }, parts.slice(0, 1)),
    up: summary(over(hosted), { kind: 'resolved' }),
    'up or closed': summary([...over(hosted.slice(1)), ...over(hosted.slice(0, 1), 'monitor_paused')], {
      kind: 'resolved',
    }),
  },
  warning: {
    escalating: { ...lost, escalates: true },
    'second step, for staff': { ...lost, escalates: true, customer, unacknowledged_ms: 10 * minuteMs },
    summary: gathered,
  },
  warning_cleared: {
    '': warningAlert('spf', 'cleared'),
    paused: warningAlert('spf', 'monitor_paused'),
    unobserved: warningAlert('certificate_expires', 'unobserved'),
    destination: warningAlert('destination_failing', 'cleared'),
    probe: warningAlert('probe_rejected', 'probe_retired'),
    summary: endOfSummary(gathered),
  },
  fault_over: { '': warningAlert('probe', 'cleared') },
  unreached: {
    '': {
      type: 'unreached',
      count: 2,
      newest_ms: now_ms,
      is_urgent: true,
      incidents: [
        { name: `${customer.name}: Mail`, domain, reason: '', brief: { forms: ['nobody is on call'] } },
      ],
    },
  },
  unreached_over: { '': { type: 'unreached_over', count: 0, newest_ms: 0, is_urgent: false, incidents: [] } },
  fleet: { '': { type: 'fleet', code, failing: 120, watched: 400, until_ms: now_ms + 15 * minuteMs } },
  fleet_over: { '': { type: 'fleet_over', code, failing: 120, since_ms } },
  blind: { '': { type: 'blind', code, unjudged: 500 } },
  blind_over: { '': { type: 'blind_over', code, since_ms, over_ms: now_ms, unjudged: 4 } },
  self_down: {
    '': { type: 'self_down', host: 'scout-1', since_ms, problem: { kind: 'unavailable', since_ms } },
  },
  self_up: { '': { type: 'self_up', host: 'scout-1', since_ms, until_ms: now_ms } },
  absence: {
    'one host': absence,
    'remote probes': { ...absence, untested: 0 },
    both: { ...absence, monitors: 12 },
    'no monitors': { ...absence, monitors: 0, untested: 0 },
    suspended: { ...absence, monitors: 12_000, untested: 11_000, is_clock_jump: true },
  },
  drill: {
    'first step': drill,
    'second step': { ...drill, unacknowledged_ms: minuteMs },
  },
  reply_answer: {
    acknowledged: answer('acknowledged', { waiting: [] }),
    'several acknowledged, another open': answer('acknowledged', {
      about: { name: 'Mail', domain, others: 2 },
    }),
    'a drill acknowledged': answer('acknowledged', { ...ofDrill, waiting: [] }),
    'a drill acknowledged, an outage open': answer('acknowledged', ofDrill),
    'not understood': answer('not_understood', { waiting: [{ code, name: 'Mail', is_drill: false }] }),
    'which alert': answer('which_alert', { waiting: [other, { ...drill, is_drill: true }] }),
    'unknown code': answer('unknown_code'),
    'acknowledged before': answer('already_acknowledged', { waiting: [] }),
    over: answer('over'),
    'not included': answer('not_included', { waiting: [] }),
    'no contact': answer('no_contact', { waiting: [] }),
    'to a warning': answer('in_dashboard', { waiting: [] }),
    'nothing open': answer('nothing_open', { waiting: [] }),
  },
  test: { '': { type: 'test' }, monthly: { type: 'test', is_monthly: true } },
  text: {
    '': { type: 'text', text: 'DOWN Mail since 03:12 UTC 24 Nov: no connection', code: 'K7QX' },
  },
}

export const keywordSamples: Sample[] = Object.entries(byType).flatMap(([type, alerts]) =>
  Object.entries(alerts).map(([label, alert]): Sample => [label ? `${type}: ${label}` : type, alert]),
)

export const causeSamples: Sample[] = [
  ...outageCauses.map(([label, cause]): Sample => [label, alertOn(subjectWith(cause))]),
  ...ownCauses.map(
    ([label, cause]): Sample => [label, { type: 'unconfirmed', ...notificationFactsOf(subjectWith(cause)) }],
  ),
]
