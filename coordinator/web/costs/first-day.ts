/** The time that a schedule's first day leaves without anybody on call. Pure. */
import { dayMs } from '../../../common/durations.ts'
import { afterEdit } from '../../core/alerting/on-call/edit.ts'
import { gapsIn, type Rotation, shiftsIn } from '../../core/alerting/on-call/shifts.ts'
import { instantOf, isTimeZone } from '../../core/time/local-time.ts'
import { howLong, timeIn } from '../text/time.ts'
import type { Cost } from './cost.ts'

type Edited = Rotation & { at_once?: boolean }

/** A running turn and the one that an edit puts after it have ended by then. */
const keptMsMax = 21 * dayMs

/** Without hours and overrides, which are meant to leave gaps or fill them. */
const turnsOnly = (rotation: Rotation) => ({
  first_turn: 0,
  kept_turns: [],
  history: { rotations: [], overrides: [] },
  ...rotation,
  hours: null,
  overrides: [],
})

/** `before` is null for a new schedule. Null also while the times are not valid. */
export function gapBeforeFirstDay(before: Rotation | null, after: Edited, nowMs: number): string | null {
  const { time_zone, start_date, handover_time, contact_ids, at_once = false } = after
  const wallMs = Date.parse(`${start_date}T${handover_time?.padStart(5, '0')}Z`)
  if (Number.isNaN(wallMs) || !isTimeZone(time_zone ?? '') || !contact_ids?.length) return null
  const firstMs = instantOf(time_zone, wallMs, 0)
  if (firstMs <= nowMs) return null
  const wanted = turnsOnly({ ...after, handover_time: handover_time.padStart(5, '0') })
  const position = before && afterEdit(turnsOnly(before), wanted, { atOnce: at_once, nowMs })
  const span = { start_ms: nowMs, end_ms: Math.min(firstMs, nowMs + keptMsMax) }
  const [gap] = gapsIn(shiftsIn({ ...wanted, ...position }, span), span)
  if (gap === undefined) return null
  const lengthMs = firstMs - gap.start_ms
  const length = lengthMs < 2 * dayMs ? howLong(lengthMs) : `${Math.round(lengthMs / dayMs)} days`
  return `${length}, until ${timeIn(time_zone, firstMs)}`
}

export function firstDayCosts(before: Rotation | null, after: Edited, nowMs: number): Cost[] {
  const gap =
    before === null || after.start_date > before.start_date ? gapBeforeFirstDay(before, after, nowMs) : null
  const was = before === null ? 'no schedule' : (gapBeforeFirstDay(null, before, nowMs) ?? 'none')
  return gap === null
    ? []
    : [{ what: 'Time with nobody on call, before the first day', before: was, after: gap }]
}
