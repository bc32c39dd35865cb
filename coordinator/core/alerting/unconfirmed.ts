/**
 * Notifications about unconfirmed incidents: NOT WATCHED to the customer, and the follow-ups to it and to the
 * operator's UNCONFIRMED. MAYBE DOWN is sent as an ordinary alert.
 */
import { supportsAlert } from '../notifications/carries.ts'
import { isSystem } from '../notifications/channels.ts'
import type { RunContext } from './context.ts'
import { maintenanceHold, unconfirmedNotification } from './holds.ts'
import type { IncidentSubject, NotificationEntry } from './inputs.ts'
import { hasNotification, mayHaveArrived, needsCall } from './notified.ts'
import { recipientsOf } from './recipients.ts'
import type { RunOutput } from './run-output.ts'
import { notificationFactsOf, unconfirmedEnd } from './wording.ts'

const isToOperator = ({ recipient }: NotificationEntry): boolean => recipient === 'operator'

/** The destinations notified that the status is unknown but not that this has ended, with their entries. */
function awaitingEnd(
  out: RunOutput,
  { log }: IncidentSubject,
  ofOperator: boolean,
): [NotificationEntry, NotificationEntry[]][] {
  const entries = log.filter(
    (entry) => isToOperator(entry) === ofOperator && !out.cancelled.has(entry.message_id),
  )
  return [...Map.groupBy(entries, ({ address }) => address).values()].flatMap((theirs) => {
    const notified = theirs.find((entry) => entry.kind === 'unconfirmed' && mayHaveArrived(entry))
    const hasEnd =
      hasNotification(theirs, 'unconfirmed_resolved', () => true) || hasNotification(theirs, 'resolved')
    return notified === undefined || hasEnd
      ? []
      : [[notified, theirs] satisfies [NotificationEntry, NotificationEntry[]]]
  })
}

export function followUpUnconfirmed(context: RunContext, subjects: readonly IncidentSubject[]): void {
  const { out } = context
  const unknown = subjects.filter(
    (one) =>
      one.end === null && one.incident.status === 'unconfirmed' && maintenanceHold(one, out.nowMs) === null,
  )
  const notWatched = new Set<string>()
  for (const subject of subjects) {
    const { end, incident, log, acknowledged } = subject
    for (const entry of log) {
      if (entry.kind !== 'unconfirmed' || entry.state !== 'pending' || isSystem(entry.channel)) continue
      const isAnswered = isToOperator(entry) && (incident.put_off ?? acknowledged) !== null
      if ((end !== null || isAnswered) && !entry.in_doubt) out.cancelled.add(entry.message_id)
    }
    // A destination that was alerted to the outage gets the recovery notification instead.
    const sendEnd = (to: NotificationEntry) => {
      const alert = unconfirmedEnd(subject)
      const isAlerted = hasNotification(
        log,
        'down',
        (entry) => entry.address === to.address && mayHaveArrived(entry),
      )
      if (!isAlerted && supportsAlert(to.channel, alert))
        out.messages.push({ to, alert, lines: [{ subject, kind: 'unconfirmed_resolved' }] })
    }
    for (const [to, theirs] of awaitingEnd(out, subject, true)) {
      const { put_off } = incident
      if (
        put_off !== null &&
        !hasNotification(theirs, 'acknowledged', () => true) &&
        supportsAlert(to.channel, { type: 'acknowledged' })
      ) {
        const alert = {
          type: 'acknowledged',
          ...notificationFactsOf(subject),
          by: put_off.by,
          acknowledged_ms: put_off.at_ms,
        } as const
        out.messages.push({ to, alert, lines: [{ subject, kind: 'acknowledged' }] })
      }
      if (end !== null) sendEnd(to)
    }
    // NOT WATCHED covers all of the customer's monitors, so it ends with the last unconfirmed incident.
    for (const [to] of awaitingEnd(out, subject, false)) {
      if (end !== null && unknown.length === 0) sendEnd(to)
      else notWatched.add(to.address)
      if (unknown.length > 0) out.keep(subject)
    }
  }
  if (!context.input.is_team)
    for (const subject of unknown) notifyNotWatched(context, subject, unknown.length - 1, notWatched)
}

function notifyNotWatched(
  { input, out, recipients }: RunContext,
  subject: IncidentSubject,
  others: number,
  notified: Set<string>,
) {
  const notification = unconfirmedNotification(subject, input)
  if (
    notification.kind !== 'not_watched' ||
    subject.progress.last !== undefined ||
    subject.acknowledged !== null
  )
    return
  out.scheduleRun(subject, notification.at_ms)
  if (notification.at_ms > out.nowMs) return
  const alert = { type: 'not_watched', ...notificationFactsOf(subject, []), others } as const
  const hasFailed = (address: string) =>
    hasNotification(subject.log, 'unconfirmed', (entry) => entry.address === address && !isToOperator(entry))
  const methods = recipients.first(subject.policy).filter((to) => {
    const { channel, address } = to
    const isCarried = supportsAlert(channel, alert, needsCall(input, subject, to, 'unconfirmed'))
    const isNew = isCarried && !notified.has(address)
    if (isNew) notified.add(address)
    return isNew && !hasFailed(address)
  })
  for (const to of methods) out.messages.push({ to, alert, lines: [{ subject, kind: 'unconfirmed' }] })
  if (methods.length > 0) out.log(subject, 'paged', { kind: 'unconfirmed', ...recipientsOf(methods) })
}
