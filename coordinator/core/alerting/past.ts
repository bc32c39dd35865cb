/** An outage that was over before anybody could be alerted is reported once, to the first step. */
import { isFlapping } from '../evaluation/flapping.ts'
import { maintenanceOver } from '../monitors/maintenance.ts'
import { isInMaintenance, isInMassOutage } from './holds.ts'
import type { IncidentSubject, Subject } from './inputs.ts'
import { followUpMsMax, has } from './notified.ts'
import { namesOf } from './recipients.ts'
import type { Context, Escalated } from './steps.ts'

/** Includes an outage that opened and ended between two runs, if it outlasted the first step's delay. */
export function isPast({ incident, end, opened_ms, is_new, policy, progress }: Subject): boolean {
  if (progress.past !== undefined) return true
  if (!is_new || incident?.status !== 'down' || end?.by !== 'resolved') return false
  return end.at_ms === opened_ms || end.at_ms >= opened_ms + (policy?.steps[0]?.after_s ?? 0) * 1000
}

export const wasInMaintenance = ({ windows, since_ms, end }: Subject) =>
  end === null ? null : maintenanceOver(windows, { start_ms: since_ms, end_ms: end.recovered_ms })

/** `reported`: the past outages of the same group that this run has already decided to report. */
export function reportPast(context: Context, subject: IncidentSubject, reported: Subject[]): Escalated {
  const { out, recipients } = context
  const { progress, policy, log } = subject
  const methods = recipients.first(policy)
  if (progress.past === undefined || progress.past === 'waiting') {
    progress.past = decide(
      context,
      subject,
      reported.filter(({ monitor_id }) => monitor_id === subject.monitor_id).length,
    )
    if (progress.past === 'due') {
      reported.push(subject)
      progress.from_ms = out.nowMs
      out.log(subject, methods.length === 0 ? 'nobody_to_page' : 'paged', {
        kind: 'past',
        to: namesOf(methods),
      })
    }
  }
  const untilMs = (progress.from_ms ?? subject.opened_ms) + followUpMsMax
  const isDue = progress.past === 'due' && policy !== null && out.nowMs < untilMs
  if (isDue && !has(log, 'past'))
    out.scheduleRun(subject, Math.min(untilMs, recipients.nextHandoverMs(policy)))
  const due = new Map(
    (isDue ? methods : []).map((method) => [method.address, { ...method, step: 0, round: 0 }]),
  )
  return { subject, isAlerting: false, due, contacts: [] }
}

function decide({ input, out }: Context, subject: IncidentSubject, justReported: number) {
  const maintenance = wasInMaintenance(subject)
  if (maintenance !== null) {
    out.log(subject, 'page_suppressed_by_maintenance', { window_id: maintenance.id })
    return 'dropped'
  }
  if (isInMaintenance(out, subject, true) || isInMassOutage(out, subject, input)) return 'waiting'
  const notified_ms = [...Array<number>(justReported).fill(out.nowMs), ...subject.incident.notified_ms]
  if (!isFlapping({ notified_ms }, out.nowMs)) return 'due'
  out.log(subject, 'page_suppressed_by_flapping')
  return 'dropped'
}
