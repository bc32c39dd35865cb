/** How a notification's delivery went. */
import { holdTexts } from '../../core/notifications/held.ts'
import { measured } from '../../core/text/numbers.ts'
import type { Notification } from '../api/resources.ts'
import { timeOf } from './time.ts'

/** Which gateway accepted the notification, how quickly, and on which attempt. */
export function deliverySummary(notification: Notification): string {
  const { channel, gateway, state, accepted_at, first_due_at, attempts, hold } = notification
  const parts: string[] = []
  if (channel === 'sms' && gateway !== null) parts.push(`${state === 'accepted' ? 'by' : 'via'} ${gateway}`)
  // After a failed receipt, the time is that of a gateway which lost the message.
  if (state === 'accepted' && accepted_at !== null)
    parts.push(`${measured(Math.max(0, timeOf(accepted_at) - timeOf(first_due_at)))} after it was due`)
  if (hold !== null) parts.push(holdTexts[hold.reason])
  if (attempts > 1) parts.push(`attempt ${attempts}`)
  return parts.join(', ')
}

/** What keeps it from being delivered, or else what did before. A hold is no problem. */
export function deliveryProblem({
  state,
  delivery,
  hold,
  last_error,
  last_failure,
}: Notification): string | null {
  if (state === 'cancelled' || state === 'failed' || delivery === 'failed') return last_error
  if (state !== 'accepted' && hold === null) return last_failure
  return last_failure === null ? null : `An earlier attempt failed: ${last_failure}`
}

/** Only a recovery is good news. */
export function bubbleTone({ kind, ending }: Notification): 'good' | 'bad' | 'plain' {
  if (kind === 'down') return 'bad'
  return kind === 'resolved' && ending === 'resolved' ? 'good' : 'plain'
}
