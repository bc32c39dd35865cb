/** An outage that is over is reported once to those who should have been alerted, and were not. */

import { maintenanceOver } from '../monitors/maintenance.ts'
import { isSystem } from '../notifications/channels.ts'
import type { RunContext } from './context.ts'
import { hasEndedInHold } from './holds.ts'
import type { AlertSubject, IncidentSubject, Method, NotificationEntry } from './inputs.ts'
import { followUpMsMax, hasNotification } from './notified.ts'
import { enterPhase } from './phase.ts'
import { recipientsOf } from './recipients.ts'
import type { DueRecipients } from './steps.ts'

/** The outage was over before its escalation could start, although it outlasted the first step's delay. */
export function isPastOutage(subject: AlertSubject): boolean {
  const { incident, end, opened_ms, is_new, policy, progress, acknowledged } = subject
  if (progress.past !== undefined) return true
  if (incident?.status !== 'down' || end?.by !== 'resolved') return false
  if (progress.last !== undefined || acknowledged !== null) return false
  if (progress.logged_hold !== undefined) return hasEndedInHold(subject)
  if (is_new)
    return end.at_ms === opened_ms || end.at_ms >= opened_ms + (policy?.steps[0]?.after_s ?? 0) * 1000
  // The first step fell due while no coordinator was running.
  return progress.next !== undefined && progress.next.due_ms < end.at_ms
}

export const wasInMaintenance = ({ windows, since_ms, end }: AlertSubject) =>
  end === null ? null : maintenanceOver(windows, { start_ms: since_ms, end_ms: end.recovered_ms })

/** Sends the report of a past outage to the first step that reaches anybody. */
export function notifyOfPastOutage(context: RunContext, subject: IncidentSubject): DueRecipients {
  const { out, recipients } = context
  const { progress, policy, log } = subject
  if (progress.past === undefined || progress.past === 'waiting') decideReport(context, subject)
  const methods = readersOf(context, subject)
  const untilMs = (progress.from_ms ?? subject.opened_ms) + followUpMsMax
  const isDue = methods !== null && policy !== null && out.nowMs < untilMs
  if (isDue && !hasNotification(log, 'past'))
    out.scheduleRun(subject, Math.min(untilMs, recipients.nextHandoverMs(policy)))
  const phase = progress.past === 'waiting' ? 'held' : 'ended'
  return { subject, phase, due: byAddress(isDue ? methods : []), contacts: [] }
}

/** Null if the report is not due. */
function readersOf({ recipients }: RunContext, { policy, progress }: AlertSubject): Method[] | null {
  if (progress.past === 'due') return recipients.first(policy)
  if (progress.past !== 'due_to_webhooks') return null
  return recipients.first(policy).filter(({ channel }) => channel === 'webhook')
}

/** The report is dropped if maintenance covered the outage, and otherwise waits until nothing holds it. */
function decideReport(context: RunContext, subject: IncidentSubject): void {
  const { out, input } = context
  const { progress } = subject
  progress.next = undefined
  const maintenance = wasInMaintenance(subject)
  if (maintenance !== null) {
    progress.past = 'dropped'
    out.log(subject, 'page_suppressed_by_maintenance', { window_id: maintenance.id })
    return
  }
  progress.past = 'waiting'
  if (enterPhase(context, subject).name === 'held') return
  // A mass outage that passes so soon was most likely the monitoring's own, and is not worth waking anybody.
  progress.past = input.has_mass_outage_passed && hasEndedInHold(subject) ? 'due_to_webhooks' : 'due'
  progress.from_ms = out.nowMs
  const { to, to_ids } = recipientsOf(readersOf(context, subject) ?? [])
  if (to.length > 0 || progress.past === 'due')
    out.log(subject, to.length === 0 ? 'nobody_to_page' : 'paged', { kind: 'past', to, to_ids })
}

const byAddress = (methods: readonly Method[]): DueRecipients['due'] =>
  new Map(methods.map((method) => [method.address, { ...method, step: 0, round: 0 }]))

/** Finds who was due while the outage lasted, and by the notification log never heard of it. */
export function reportUndelivered({ out, recipients }: RunContext, escalated: DueRecipients): DueRecipients {
  const { subject, contacts } = escalated
  const { incident, end, acknowledged, policy, progress } = subject
  if (incident === null || end === null) return escalated
  const untilMs = end.at_ms + followUpMsMax
  const wasDue = incident.status === 'down' && progress.last !== undefined && acknowledged === null
  if (!wasDue || end.by !== 'resolved' || policy === null || out.nowMs >= untilMs)
    return { ...escalated, due: new Map() }
  const arrived = subject.log.filter(hasArrived)
  if (arrived.length === 0) {
    out.scheduleRun(subject, Math.min(untilMs, recipients.nextHandoverMs(policy)))
    const methods = escalated.due.size > 0 ? [...escalated.due.values()] : recipients.first(policy)
    return { ...escalated, due: byAddress(methods) }
  }
  const reached = new Set(arrived.map(({ address }) => address))
  const surelyReached = new Set(
    arrived.flatMap(({ address, state }) => (state === 'sent' || state === 'sending' ? address : [])),
  )
  const missed = contacts.flatMap(({ methods }) => {
    // A call may go unanswered, and a program does not speak for its owner.
    const hasRead = methods.some(
      ({ address, channel }) => surelyReached.has(address) && channel !== 'voice' && !isSystem(channel),
    )
    // Somebody else has been told, so whoever came on duty afterwards needs no report.
    if (!methods.some(({ address }) => Object.hasOwn(progress.asked ?? {}, address))) return []
    return methods.filter(
      ({ address, channel, is_disabled }) =>
        !is_disabled && !reached.has(address) && (isSystem(channel) || !hasRead),
    )
  })
  return { ...escalated, due: byAddress(missed) }
}

const hasArrived = ({ kind, state, in_doubt }: NotificationEntry): boolean =>
  ['down', 'resolved', 'past'].includes(kind) && (state === 'sent' || state === 'sending' || in_doubt)
