/** Describes a change of a DNS record for display on an incident. */
import { type RecordKind, recordTitles } from '../../../common/deliverability/checks.ts'
import { hourMs, minuteMs } from '../../../common/durations.ts'

type Change = { kind: RecordKind; last_seen_ms: number; noticed_ms: number }

function roughly(ms: number): string {
  const [unitMs, unit] = ms < 2 * hourMs ? [minuteMs, 'minute'] : [hourMs, 'hour']
  const count = Math.max(1, Math.round(ms / unitMs))
  return `${count} ${unit}${count === 1 ? '' : 's'}`
}

/** The change happened somewhere between `last_seen_ms` (old value) and `noticed_ms` (new value). */
export function whenChanged({ last_seen_ms, noticed_ms }: Omit<Change, 'kind'>, sinceMs: number): string {
  if (noticed_ms <= sinceMs) return `${roughly(sinceMs - noticed_ms)} before`
  if (last_seen_ms >= sinceMs) return 'at about the same time'
  return `at about the same time, or up to ${roughly(sinceMs - last_seen_ms)} before`
}

export const changeBefore = (change: Change, sinceMs: number): string =>
  `${recordTitles[change.kind]} changed ${whenChanged(change, sinceMs)}`
