/**
 * Follows the faults of the installation over time. One that lasts is sent to the operator once, and so is
 * its end. core/readiness/faults.ts finds them.
 */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import type { FaultKind } from './fault-kinds.ts'

/** `subject` tells the faults of one kind apart, and `name` is what the operator reads. */
type Part = { kind: FaultKind; subject: string; name: string }

/** `text` says what is wrong. It is null if that cannot be told now, which neither opens nor ends a fault. */
export type Sighting = Part & { text: string | null }

/** `gone_ms`: since when no coordinator has seen it. */
export type Fault = Part & {
  id: string
  text: string
  since_ms: number
  seen_ms: number
  gone_ms: number | null
}

/** The newest message about a fault to one destination. */
export type FaultReport = { fault_id: string; address: string; written_ms: number; has_failed: boolean }

const reportAfterMs = 5 * minuteMs
/** A probe that crashes again and again has one fault. It also gives every coordinator time to look. */
const overAfterMs = minuteMs

const keyOf = ({ kind, subject }: Part): string => `${kind} ${subject}`

/** `lasting` is the part of `current` that the operator should know of. */
export function followFaults(
  known: readonly (Fault & { is_reported: boolean })[],
  sightings: readonly Sighting[],
  nowMs: number,
  newId: () => string,
): { current: Fault[]; lasting: Fault[]; ended: Fault[] } {
  // Time in which nobody saw a fault, as while no coordinator ran, does not count towards its report.
  const followed = known.filter(({ is_reported, seen_ms }) => is_reported || nowMs - seen_ms <= overAfterMs)
  const faults = new Map<string, Fault>(
    followed.map((fault) => [keyOf(fault), { ...fault, gone_ms: fault.gone_ms ?? nowMs }]),
  )
  for (const { text, ...part } of sightings) {
    const before = faults.get(keyOf(part))
    if (text !== null) {
      const { id, since_ms } = before ?? { id: newId(), since_ms: nowMs }
      faults.set(keyOf(part), { ...part, id, text, since_ms, seen_ms: nowMs, gone_ms: null })
    } else if (before !== undefined) faults.set(keyOf(part), { ...before, gone_ms: null })
  }
  const all = [...faults.values()]
  const isOver = ({ gone_ms }: Fault) => gone_ms !== null && nowMs - gone_ms >= overAfterMs
  return {
    current: all.filter((fault) => !isOver(fault)),
    lasting: all.filter(({ since_ms, seen_ms }) => seen_ms === nowMs && nowMs - since_ms >= reportAfterMs),
    ended: all.filter(isOver),
  }
}

/** A report that could not be delivered is written again hourly. */
export const isReportDue = (last: FaultReport | undefined, nowMs: number): boolean =>
  last === undefined || (last.has_failed && nowMs >= last.written_ms + hourMs)
