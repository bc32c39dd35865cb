/** Finds the notifications about one subject that are due to one destination, whether person or program. */
import { secondMs } from '../../../common/durations.ts'
import type { NotificationKind } from '../notifications/alert.ts'
import { supportsAlert } from '../notifications/carries.ts'
import { isSystem } from '../notifications/channels.ts'
import { awaitsEndOfDelay } from './delay.ts'
import { maintenanceHold } from './holds.ts'
import type { Destination, Entry } from './inputs.ts'
import { alertKindOf, believesDown, countsAsSent, has, mayHaveArrived, retryMs } from './notified.ts'
import type { Line } from './outcome.ts'
import type { Context, Escalated } from './steps.ts'

/** `contact_name` is missing if the destination has been removed or disabled. */
export type Addressee = Destination & { contact_name?: string }

/** Returns the notifications that are due now, in order, and schedules a run for those due later. */
export function dueNotifications(
  context: Context,
  escalated: Escalated,
  to: Addressee,
  entries: readonly Entry[],
): Line[] {
  const { subject, due, isAlerting } = escalated
  const { incident, end, progress } = subject
  const method = due.get(to.address)
  const lines: Line[] = []
  const addIfDue = (
    kind: NotificationKind,
    type: Parameters<typeof supportsAlert>[1]['type'],
    fromMs = 0,
    position = {},
  ) => {
    const againMs = retryMs(subject, entries, kind)
    if (!supportsAlert(to.channel, { type }) || (againMs > 0 && to.contact_name === undefined)) return
    if (!context.out.isDue(subject, Math.max(fromMs, againMs))) return
    // The notification may have to wait for another message.
    context.out.keep(subject)
    lines.push({ subject, kind, ...position })
  }
  const kind = alertKindOf(subject)
  const askedMs = progress.asked?.[to.address] ?? 0
  if (
    isAlerting &&
    method &&
    !has(entries, kind, (entry) => countsAsSent(entry) && entry.written_ms >= askedMs)
  )
    addIfDue(kind, 'down', 0, { step: method.step, round: method.round })
  if (incident === null) return lines
  if (end !== null && method && !has(entries, 'down', mayHaveArrived) && !has(entries, 'past'))
    addIfDue('past', 'past')
  if (isAcknowledgementDue(context, escalated, to, entries)) addIfDue('acknowledged', 'acknowledged')
  const remindMs = reminderMs(context, escalated, to, entries)
  if (remindMs !== null) addIfDue('reminder', 'reminder', remindMs)
  if (end !== null && believesDown(entries)) addIfDue('resolved', 'resolved')
  if (!isSystem(to.channel) && awaitsEndOfDelay(subject, entries)) addIfDue('resolved', 'resolved')
  return lines
}

function isAcknowledgementDue(
  { input }: Context,
  { subject }: Escalated,
  to: Addressee,
  entries: readonly Entry[],
) {
  const { acknowledged, end } = subject
  if (acknowledged === null || has(entries, 'acknowledged', () => true)) return false
  if (!isSystem(to.channel) && end !== null) return false
  // The team member who acknowledged needs no notification. SSO appends the account to the name in brackets.
  if (input.is_team && `${acknowledged.by} (`.startsWith(`${to.contact_name} (`)) return false
  const knewBefore = (entry: Entry) => mayHaveArrived(entry) && entry.written_ms <= acknowledged.at_ms
  return has(entries, 'down', knewBefore) && !has(entries, 'resolved')
}

/** When the reminder is due, or null. It goes to those now on duty, or else to those alerted. */
function reminderMs({ out }: Context, { subject, due }: Escalated, to: Addressee, entries: readonly Entry[]) {
  const { acknowledged, policy, end, is_failing } = subject
  if (acknowledged === null || !policy?.remind_after_s || end !== null || !is_failing) return null
  const isRecipient = isSystem(to.channel) || due.size === 0 ? believesDown(entries) : due.has(to.address)
  if (!isRecipient || has(entries, 'reminder')) return null
  const heldMs = maintenanceHold(subject, out.nowMs)?.until_ms ?? 0
  return Math.max(acknowledged.at_ms + policy.remind_after_s * secondMs, heldMs)
}
