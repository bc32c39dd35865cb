/** Detects alerts that do not reach their recipients, and builds the operator's notification about them. */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import type { UnreachedAlert } from '../notifications/alert.ts'
import { channelNames } from '../notifications/channels.ts'
import type { Contact, Method, Unreached } from './inputs.ts'
import type { Outcome } from './outcome.ts'
import type { Escalated } from './steps.ts'
import { updateEveryMs } from './updates.ts'

/** Long enough for a gateway to restart, and for all other gateways to be tried. */
export const lateMs = 2 * minuteMs
const reasonLengthMax = 300
const namedMax = 5

/** A contact counts as reached if any of its methods was. */
export function unreachedOf(
  out: Outcome,
  { subject, isAlerting, contacts }: Escalated,
): Unreached | undefined {
  if (!isAlerting || subject.incident === null) return undefined
  const alerts = subject.log.filter(({ kind }) => kind === 'down')
  const sentTo = new Set(alerts.flatMap(({ state, address }) => (state === 'sent' ? [address] : [])))
  const errorOf = ({ address, channel, is_disabled }: Method): string | null => {
    if (sentTo.has(address)) return null
    if (is_disabled) return `${channelNames[channel]} is disabled`
    const tried = alerts.filter((entry) => entry.address === address)
    // Once reported as unreached, the subject stays so until a delivery succeeds.
    const isLate =
      subject.progress.unreached !== undefined ||
      tried.some((entry) => entry.state === 'failed' || out.isDue(subject, entry.written_ms + lateMs))
    const error = tried.findLast((entry) => entry.error !== null)?.error
    return isLate ? `${channelNames[channel]}: ${error ?? 'not sent yet'}` : null
  }
  const reasonOf = ({ name, methods }: Contact): string[] => {
    const errors = methods.map(errorOf)
    return errors.includes(null) ? [] : [`${name}: ${errors.join('; ') || 'no destination'}`]
  }
  const is_nobody = sentTo.size === 0
  const reasons = contacts.length === 0 && is_nobody ? ['nobody is on call'] : contacts.flatMap(reasonOf)
  if (reasons.length === 0) return undefined
  const since_ms = subject.progress.unreached?.since_ms ?? out.nowMs
  return { since_ms, is_nobody, reason: reasons.join('. ').slice(0, reasonLengthMax) }
}

export type UnreachedIncident = Unreached & { name: string; monitor_id: string }

/**
 * The operator's notification for the whole installation, or null if none is due. Like alerts to a person, it
 * is sent at once and then updated when the list changes. `all` is sorted newest first.
 */
export function unreachedNotification(
  all: readonly UnreachedIncident[],
  lastSent: { alert: UnreachedAlert; written_ms: number; has_failed: boolean } | null,
  nowMs: number,
): UnreachedAlert | null {
  const count = all.length
  const newest_ms = all[0]?.since_ms ?? 0
  const isSame = count === (lastSent?.alert.count ?? 0) && newest_ms === (lastSent?.alert.newest_ms ?? 0)
  if (isSame && !(count > 0 && lastSent?.has_failed && nowMs >= lastSent.written_ms + hourMs)) return null
  const isFirst = lastSent === null || lastSent.alert.count === 0
  if (!isFirst && nowMs < lastSent.written_ms + updateEveryMs) return null
  return {
    type: count === 0 ? 'unreached_over' : 'unreached',
    count,
    newest_ms,
    is_urgent: all.some(
      (one) => one.is_nobody && (lastSent?.has_failed || one.since_ms > (lastSent?.alert.newest_ms ?? 0)),
    ),
    incidents: all.slice(0, namedMax).map(({ name, reason }) => ({ name, reason })),
  }
}
