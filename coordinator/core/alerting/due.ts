/** Finds the notifications about one subject that are due to one destination, whether person or program. */
import { secondMs } from '../../../common/durations.ts'
import type { NotificationKind } from '../notifications/alert.ts'
import { supportsAlert } from '../notifications/carries.ts'
import { isSystem } from '../notifications/channels.ts'
import { awaitsEndOfDelay } from './delay.ts'
import { isOutlasted } from './flapping.ts'
import { maintenanceHold } from './holds.ts'
import type { AlertSubject, Destination, NotificationEntry, RunInput } from './inputs.ts'
import {
  alertKindOf,
  believesDown,
  countsAsSent,
  hasNotification,
  mayHaveArrived,
  needsCall,
  retryMs,
} from './notified.ts'
import type { MessageLine, RunOutput } from './run-output.ts'
import type { DueRecipients } from './steps.ts'

/** A destination to notify. `contact_id` is missing if the destination has been removed or disabled. */
export type Addressee = Destination & { contact_id?: string }

/** A notification that the destination should get, but not before `due_ms`. */
export type OwedNotification = { line: MessageLine; due_ms: number }

/**
 * The notifications that a destination still lacks about a subject, in the order in which they must be sent.
 */
export function owedNotifications(
  input: RunInput,
  escalated: DueRecipients,
  to: Addressee,
  entries: readonly NotificationEntry[],
): OwedNotification[] {
  const { subject, due, phase } = escalated
  const { incident, end, progress } = subject
  const method = due.get(to.address)
  const owed: OwedNotification[] = []
  const owe = (
    kind: NotificationKind,
    type: Parameters<typeof supportsAlert>[1]['type'],
    fromMs = 0,
    position = {},
  ) => {
    const againMs = retryMs(subject, entries, kind)
    const isCarried = supportsAlert(to.channel, { type }, needsCall(input, subject, to, kind))
    if (!isCarried || (againMs > 0 && to.contact_id === undefined)) return
    owed.push({ line: { subject, kind, ...position }, due_ms: Math.max(fromMs, againMs) })
  }
  const kind = alertKindOf(subject)
  const askedMs = progress.asked?.[to.address] ?? 0
  const isSentSinceAsked = (entry: NotificationEntry) =>
    countsAsSent(entry) && entry.written_ms >= askedMs && !isOutlasted(subject, entry, input.now_ms)
  if (phase === 'escalating' && method && !hasNotification(entries, kind, isSentSinceAsked))
    owe(kind, 'down', 0, { step: method.step, round: method.round })
  if (incident === null) return owed
  if (
    end !== null &&
    method &&
    !hasNotification(entries, 'down', mayHaveArrived) &&
    !hasNotification(entries, 'past')
  )
    owe('past', 'past')
  if (isDiagnosisDue(input, escalated, entries)) owe('diagnosis', 'diagnosis')
  if (isAcknowledgementDue(input, escalated, to, entries)) owe('acknowledged', 'acknowledged')
  const remindMs = reminderMs(input, escalated, to, entries)
  if (remindMs !== null) owe('reminder', 'reminder', remindMs)
  if (end !== null && believesDown(entries)) {
    const ending = needsWholeStory(subject, to, entries) ? 'past' : 'resolved'
    owe(ending, ending)
  }
  if (!isSystem(to.channel) && awaitsEndOfDelay(subject, entries)) owe('resolved', 'resolved')
  return owed
}

/** UP means little to a person who may never have got the alert. A program gets every event anyway. */
const needsWholeStory = (
  { incident, end }: AlertSubject,
  to: Addressee,
  entries: readonly NotificationEntry[],
): boolean =>
  incident?.status === 'down' &&
  end?.by === 'resolved' &&
  !isSystem(to.channel) &&
  entries.some(({ kind, in_doubt }) => in_doubt && (kind === 'down' || kind === 'reminder')) &&
  !entries.some(({ kind, state }) => state === 'sent' && (kind === 'down' || kind === 'reminder'))

/** Returns the notifications that are due now, and schedules a run for the others. */
export function takeDueNotifications(out: RunOutput, owed: readonly OwedNotification[]): MessageLine[] {
  for (const { line, due_ms } of owed) {
    // One that is due may still have to wait for another message.
    if (due_ms <= out.nowMs) out.keep(line.subject)
    else out.scheduleRun(line.subject, due_ms)
  }
  return owed.filter(({ due_ms }) => due_ms <= out.nowMs).map(({ line }) => line)
}

/** Once, if the diagnosis was found after the destination's last alert. */
function isDiagnosisDue(
  input: RunInput,
  { subject }: DueRecipients,
  entries: readonly NotificationEntry[],
): boolean {
  const foundMs = subject.incident?.cause.diagnosis?.found_ms
  if (foundMs === undefined || subject.end !== null || !subject.is_failing) return false
  if (!believesDown(entries) || maintenanceHold(subject, input.now_ms)) return false
  const hasIt = (entry: NotificationEntry) => countsAsSent(entry) && entry.written_ms >= foundMs
  return (
    !hasNotification(entries, 'diagnosis', () => true) &&
    !hasNotification(entries, 'down', hasIt) &&
    !hasNotification(entries, 'reminder', hasIt)
  )
}

function isAcknowledgementDue(
  input: RunInput,
  { subject }: DueRecipients,
  to: Addressee,
  entries: readonly NotificationEntry[],
) {
  const { acknowledged, end } = subject
  if (acknowledged === null || hasNotification(entries, 'acknowledged', () => true)) return false
  if (!isSystem(to.channel) && end !== null) return false
  // The team member who acknowledged needs no notification.
  if (input.is_team && acknowledged.contact_id === to.contact_id) return false
  const knewBefore = (entry: NotificationEntry) =>
    mayHaveArrived(entry) && entry.written_ms <= acknowledged.at_ms
  return hasNotification(entries, 'down', knewBefore) && !hasNotification(entries, 'resolved')
}

/** When the reminder is due, or null. It goes to those now on duty, or else to those alerted. */
function reminderMs(
  input: RunInput,
  { subject, due }: DueRecipients,
  to: Addressee,
  entries: readonly NotificationEntry[],
) {
  const { acknowledged, policy, end, is_failing } = subject
  if (acknowledged === null || !policy?.remind_after_s || end !== null || !is_failing) return null
  const isRecipient = isSystem(to.channel) || due.size === 0 ? believesDown(entries) : due.has(to.address)
  if (!isRecipient || hasNotification(entries, 'reminder')) return null
  const heldMs = maintenanceHold(subject, input.now_ms)?.until_ms ?? 0
  return Math.max(acknowledged.at_ms + policy.remind_after_s * secondMs, heldMs)
}
