/** The timeline's entries for attempts to send a notification that failed and were followed by another. */
import type { IncidentEvent } from '../api/resources.ts'
import { channelName } from './destinations.ts'
import { zonedTime } from './time.ts'

type Detail = IncidentEvent['detail']

/**
 * Repeated failures of one message become the first of them, with `count` and `last_at`. Another error begins
 * a new entry. Oldest first, in and out.
 */
export function foldFailedAttempts(events: readonly IncidentEvent[]): IncidentEvent[] {
  const folded: IncidentEvent[] = []
  const latest = new Map<unknown, IncidentEvent>()
  for (const event of events) {
    const { type, detail, at } = event
    const isFailure = type === 'page_attempt_failed'
    const first = isFailure ? latest.get(detail.page_id) : undefined
    if (first && first.detail.error === detail.error && !first.detail.moves_on && !detail.moves_on) {
      first.detail = { ...detail, count: Number(first.detail.count ?? 1) + 1, last_at: at }
      continue
    }
    const entry = { ...event }
    folded.push(entry)
    if (isFailure) latest.set(detail.page_id, entry)
  }
  return folded
}

export function failedAttemptTitle({ channel, count }: Detail): string {
  const attempts = typeof count === 'number' ? `${count} attempts` : 'An attempt'
  return `${attempts} to notify by ${channelName(typeof channel === 'string' ? channel : 'sms')} failed`
}

export function failedAttemptText({
  to,
  error,
  last_at,
  moves_on,
  in_doubt,
  is_last,
  limit,
}: Detail): string {
  const scope = limit === 'incident' ? '' : ' to this destination'
  return [
    `To ${to}: ${String(error).replace(/\.$/, '')}.`,
    typeof last_at === 'string' && `The last was at ${zonedTime(last_at, true)}.`,
    in_doubt && 'It may have arrived.',
    moves_on && 'It was sent again at once.',
    is_last && `Further failed attempts${scope} are not listed.`,
  ]
    .filter(Boolean)
    .join(' ')
}
