/** Renders an alert as plain text, for the channels that have more room than an SMS. */

import { formatDuration } from '../../../common/durations.ts'
import { delayText } from '../incidents/delay.ts'
import { whereText } from '../incidents/where-text.ts'
import { cutTo, tidy } from '../text/tidy.ts'
import { outageDuration } from '../text/uptime.ts'
import { hasKeyword, wordingOf } from '../warnings/alerts.ts'
import { ownKindOf } from '../warnings/kinds.ts'
import { andMore, summaryList } from '../warnings/summary.ts'
import { absenceDuration, missedText } from './absence-text.ts'
import {
  type Alert,
  closings,
  type IncidentAlert,
  type Level,
  type SummaryAlert,
  type Zoned,
} from './alert.ts'
import { type DetailName, detailLabels } from './detail-labels.ts'
import type { Title, TitleKeyword } from './keywords.ts'
import { endedOutage, startOf, type Timed } from './outage-times.ts'
import { shortTime } from './short-time.ts'
import { causeOfProblem, effectOfProblem } from './sms/self-alert-text.ts'
import { headlineOf, unreachedSubject } from './summary.ts'

export type Detail = readonly [label: string, value: string]
export type Message = { level: Level; title: string; details: Detail[] }

type Values = { [Name in DetailName]?: string | null | undefined }
type Draft<Text = Title> = [Level, Text, Values]

const valueLengthMax = 500
/** A warning ends with what to change, which must not be cut off. */
const warningLengthMax = 1000

/** The title and details of an alert. `customer` is null if the alert is not about a customer. */
export function describeAlert(alert: Alert, customer: string | null): Message {
  const [level, title, facts] = draftOf(alert)
  const waitedMs = 'unacknowledged_ms' in alert ? alert.unacknowledged_ms : undefined
  const unacknowledged = waitedMs === undefined ? null : formatDuration(waitedMs)
  const values: Values = { customer, unacknowledged, ...facts }
  const details = (Object.keys(values) as DetailName[]).flatMap((name): Detail[] => {
    const value = values[name]
    const lengthMax = name === 'warning' ? warningLengthMax : valueLengthMax
    return value ? [[detailLabels[name], cutTo(tidy(value), lengthMax)]] : []
  })
  return { level, title: tidy(title), details }
}

export const detailLines = ({ details }: Message): string =>
  details.map(([label, value]) => `${label}: ${value}`).join('\n')

export const wholeText = (message: Message): string => `${message.title}\n${detailLines(message)}`

const checkProbes = 'Check the probes and reference servers.'

function draftOf(alert: Alert): Draft<string> {
  // It is only ever an SMS.
  if (alert.type === 'reply_answer') return ['info', 'Answer to a reply', {}]
  return alert.type === 'text' ? ['alert', alert.text, {}] : keywordDraft(alert)
}

function keywordDraft(alert: Exclude<Alert, { type: 'reply_answer' | 'text' }>): Draft {
  if (hasKeyword(alert)) {
    const { title, details } = wordingOf(alert)
    return ['warning', title, details]
  }
  switch (alert.type) {
    case 'warning':
      return [
        alert.escalates ? 'alert' : 'warning',
        `WARNING: ${alert.monitor_name}${andMore(alert)}`,
        {
          warning: alert.text,
          monitors: summaryList(alert),
          ...since(alert),
          escalation: alert.escalates && 'To stop it, acknowledge the warning in the dashboard.',
        },
      ]
    case 'summary':
      return summaryDraft(alert)
    case 'warning_cleared':
      return [
        'recovery',
        `CLEARED: ${alert.monitor_name}${andMore(alert)}`,
        { cleared: alert.text, monitors: summaryList(alert) },
      ]
    case 'unreached':
      return [
        alert.is_urgent ? 'alert' : 'warning',
        `NOT REACHED: ${unreachedSubject(alert)}`,
        {
          cause: alert.incidents
            .map(({ name, reason }) => (alert.count === 1 ? reason : `${name} (${reason})`))
            .join(', '),
          advice: 'Fix the contacts or the schedule. The alerts are then sent at once.',
        },
      ]
    case 'unreached_over':
      return ['info', 'NOT REACHED OVER', { status: 'No alert is waiting for somebody any more.' }]
    case 'fault':
      return [
        'warning',
        `MAILSCOUT FAULT: ${alert.name}`,
        {
          cause: alert.text,
          ...since(alert),
          advice: alert.advice ?? ownKindOf(alert.fault_kind)?.advice,
          code: alert.code,
        },
      ]
    case 'fault_over':
      return ['recovery', `MAILSCOUT FAULT OVER: ${alert.name}`, { cleared: alert.text }]
    case 'fleet':
      return [
        'alert',
        `MASS OUTAGE: ${alert.failing}${alert.watched ? ` of ${alert.watched}` : ''} mail domains failing`,
        {
          held_until: shortTime(alert.until_ms, alert.time_zone),
          advice: checkProbes,
          code: alert.code,
        },
      ]
    case 'fleet_over':
      return [
        'recovery',
        `MASS OUTAGE OVER: ${alert.failing} mail domains were failing`,
        {
          status: 'All recovered while alerts were held. Of the held outages, only webhooks are notified.',
          ...since(alert),
          advice: checkProbes,
          code: alert.code,
        },
      ]
    case 'blind':
      return [
        'alert',
        `MONITORING OUTAGE: ${alert.unjudged} or more monitors have unknown status`,
        { cause: 'too few healthy probes', advice: checkProbes, code: alert.code },
      ]
    case 'blind_over':
      return [
        'recovery',
        'MONITORING HAS RESUMED',
        {
          duration: formatDuration(alert.over_ms - alert.since_ms),
          still_unknown: alert.unjudged === 0 ? null : String(alert.unjudged),
          code: alert.code,
        },
      ]
    case 'self_down':
      return [
        'alert',
        `MAILSCOUT DOWN: ${alert.host}`,
        { cause: `${causeOfProblem(alert.problem)}. ${effectOfProblem(alert.problem)}.`, ...since(alert) },
      ]
    case 'self_up':
      return [
        'recovery',
        `MAILSCOUT UP: ${alert.host}`,
        { status: 'It can send alerts again.', duration: formatDuration(alert.until_ms - alert.since_ms) },
      ]
    case 'absence':
      return [
        'warning',
        'MAILSCOUT WAS DOWN',
        {
          status: `It could send no alerts for ${absenceDuration(alert)}, and works again.`,
          cause: alert.is_clock_jump ? 'Its host was suspended, or only its clock was set forward.' : null,
          ...since(alert),
          monitors: missedText(alert),
        },
      ]
    case 'drill':
      return [
        'alert',
        `TEST: alert for ${alert.name}`,
        {
          status: 'This is only a drill.',
          code: alert.code,
          escalation: 'To stop it, acknowledge this code.',
        },
      ]
    case 'test':
      return [
        'info',
        'TEST: Mailscout',
        {
          status: 'Nothing is wrong. Alerts about e-mail outages will arrive here.',
          reason: alert.is_monthly && 'This is the monthly test of this destination.',
        },
      ]
    default: {
      const [level, word, facts] = incidentDraft(alert)
      const { down = [], well = [] } = alert.system?.others ?? {}
      const system: Values = {
        mail_system: alert.system?.name,
        also_down: down.join(', '),
        still_works: alert.type === 'down' ? well.join(', ') : null,
      }
      return [level, `${word}: ${alert.monitor_name}`, { ...facts, ...system, ...codeOf(alert) }]
    }
  }
}

function since(alert: Timed & Zoned): Values {
  const time = shortTime(startOf(alert), alert.time_zone)
  return { since: alert.outage?.is_upper_bound ? `${time} at the earliest, when a test last passed` : time }
}

/** Says what the code is for, if the message asks for an acknowledgement. */
const codeOf = ({ type, code }: { type: string; code: string }): Values => ({
  code,
  escalation: ['down', 'maybe_down'].includes(type) ? 'To stop it, acknowledge this code.' : null,
})

function summaryDraft(alert: SummaryAlert): Draft {
  const { named, still_down, up, closed, reason, advice, code, by } = alert
  const { level, word, subject } = headlineOf(alert)
  const lists: Values = {
    monitors: named.text,
    still_down: still_down.text,
    recovered: up.text,
    delay: alert.delay && delayText(alert.delay),
    closed: closed.text,
  }
  const trouble: Values =
    named.count + still_down.count === 0
      ? {}
      : { cause: reason, advice, ...since(alert), ...codeOf({ type: alert.of, code }) }
  return [level, `${word}: ${subject}`, { ...lists, acknowledged_by: by, ...trouble }]
}

/** The response is left out if the cause quotes it in full. */
function diagnosisValues({ diagnosis, cause }: IncidentAlert): Values {
  if (diagnosis === undefined) return {}
  const { response, advice, source } = diagnosis
  const isNew = source === 'reporter' && response !== null && !cause.includes(response)
  return { where: whereText(diagnosis), response: isNew ? response : null, advice }
}

function incidentDraft(alert: IncidentAlert): Draft<TitleKeyword> {
  const listed = (regions: string[]) => (alert.has_one_location ? null : regions.join(', '))
  const passing = listed(alert.passing_regions)
  const seen: Values = {
    cause: alert.cause,
    failing_from: listed(alert.failing_regions),
    passing_from: passing,
  }
  const trouble = { ...seen, ...since(alert) }
  const explained: Values = { cause: alert.cause, ...diagnosisValues(alert), ...trouble }
  const lasted = (untilMs: number): Values => ({ duration: outageDuration(endedOutage(alert, untilMs)) })
  switch (alert.type) {
    case 'down': {
      const next =
        alert.flapping && alert.up_from_ms !== undefined ? shortTime(alert.up_from_ms, alert.time_zone) : null
      return ['alert', alert.flapping ? 'UNSTABLE' : 'DOWN', { ...explained, no_recovery_before: next }]
    }
    case 'diagnosis':
      return ['info', 'DIAGNOSIS', { cause: alert.cause, ...diagnosisValues(alert), ...since(alert) }]
    case 'maybe_down':
      return ['alert', 'MAYBE DOWN', { status: 'Tests fail, but the outage is not confirmed.', ...explained }]
    case 'unconfirmed':
      return ['alert', 'UNCONFIRMED', { status: 'Too few healthy probes.', ...trouble }]
    case 'not_watched':
      return [
        'warning',
        'NOT WATCHED',
        {
          status: 'We cannot tell whether mail works, and are working on it.',
          more_monitors: alert.others > 0 ? String(alert.others) : null,
          ...since(alert),
        },
      ]
    case 'acknowledged':
      return ['info', 'ACKNOWLEDGED', { by: alert.by, ...trouble }]
    case 'reminder':
      return [
        'alert',
        'STILL DOWN',
        {
          acknowledged: `by ${alert.by} at ${shortTime(alert.acknowledged_ms, alert.time_zone)}`,
          ...explained,
        },
      ]
    case 'resolved':
      if (alert.delay?.state === 'ongoing')
        return [
          'warning',
          'SLOW',
          {
            status: `${delayText(alert.delay)}. While that lasts, lost mail takes longer to detect.`,
            ...since(alert),
            passing_from: passing,
          },
        ]
      return [
        'recovery',
        'UP',
        {
          since: shortTime(alert.resolved_ms, alert.time_zone),
          ...lasted(alert.resolved_ms),
          past_cause: alert.cause,
          delay: alert.delay && delayText(alert.delay),
          passing_from: passing,
        },
      ]
    case 'confirmed_ok':
      if (alert.is_partial)
        return [
          'warning',
          'CONFIRMED OK',
          {
            status: 'There is no outage, but tests still fail from some locations.',
            failing_from: seen.failing_from,
            passing_from: passing,
          },
        ]
      return ['recovery', 'CONFIRMED OK', { status: 'Enough probes are reporting, and tests pass.' }]
    case 'closed':
      return [
        'info',
        'CLOSED',
        { reason: closings[alert.by], status: 'No recovery was confirmed.', ...since(alert) },
      ]
    case 'past':
      return [
        'warning',
        'WAS DOWN',
        {
          status: 'The outage is over, and you may have got no alert about it.',
          ...seen,
          since: shortTime(startOf(alert), alert.time_zone),
          ...lasted(alert.ended_ms),
        },
      ]
  }
}
