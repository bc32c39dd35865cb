/** Applies an edit so that the past stays as it was, and the running turn ends as planned. */
import { dayMs, isoTime } from '../../../../common/durations.ts'
import { differences } from '../../text/differences.ts'
import {
  type History,
  type KeptTurn,
  type OnCallSchedule,
  type Override,
  overridesIn,
  type Rotation,
  regularTurnsOf,
  rotationSinceMs,
  type Turn,
  turnDays,
  turnsOf,
} from './shifts.ts'

type Settings = Omit<Rotation, 'first_turn' | 'kept_turns'>
type Position = Required<Pick<Rotation, 'first_turn' | 'kept_turns'>>
type Edit = { before: OnCallSchedule; wanted: Settings; atOnce: boolean; nowMs: number }

/** More than a year of weekly edits. The calendar is empty before the oldest. */
const rotationsKept = 60
const overridesKept = 200

const differ = (a: unknown, b: unknown): boolean => differences(a, b).length > 0
const modulo = (value: number, by: number): number => ((value % by) + by) % by
const timesOf = ({ time_zone, rotation, start_date, handover_time, hours }: Settings) => ({
  time_zone,
  rotation,
  start_date,
  handover_time,
  hours,
})

/** What to store together with the `wanted` settings. */
export function afterEdit(
  before: Required<OnCallSchedule>,
  wanted: Settings & { overrides: Override[] },
  { atOnce, nowMs }: Pick<Edit, 'atOnce' | 'nowMs'>,
): Position & { history: History } {
  const { contact_ids, first_turn, kept_turns } = before
  const history = differ(before.overrides, wanted.overrides)
    ? withElapsedOverrides(before, nowMs)
    : before.history
  if (!atOnce && !differ(contact_ids, wanted.contact_ids) && !differ(timesOf(before), timesOf(wanted)))
    return { first_turn, kept_turns, history }
  const { from_ms, ...position } = changeOver({ before, wanted, atOnce, nowMs })
  const ended = {
    ...timesOf(before),
    contact_ids,
    first_turn,
    kept_turns,
    start_ms: rotationSinceMs(before),
    end_ms: from_ms,
  }
  const rotations = ended.start_ms < ended.end_ms ? [...history.rotations, ended] : history.rotations
  return { ...position, history: { ...history, rotations: rotations.slice(-rotationsKept) } }
}

/** What the overrides have done so far becomes history, whatever an edit adds, removes or reorders. */
const withElapsedOverrides = (before: Required<OnCallSchedule>, nowMs: number): History => ({
  ...before.history,
  overrides: overridesIn(before, { start_ms: 0, end_ms: nowMs })
    .slice(-overridesKept)
    .map(({ contact_id, start_ms, end_ms }) => ({
      contact_id,
      starts_at: isoTime(start_ms),
      ends_at: isoTime(end_ms),
    })),
  overrides_until_ms: nowMs,
})

/** `from_ms`: when the new rotation replaces the old one. It includes the running turn if that is kept. */
function changeOver(edit: Edit): Position & { from_ms: number } {
  const { before, wanted, atOnce, nowMs } = edit
  const running = turnsOf(before, { start_ms: nowMs, end_ms: nowMs + 1 }).find(
    ({ start_ms, end_ms }) => start_ms <= nowMs && nowMs < end_ms,
  )
  if (running === undefined) return { from_ms: nowMs, first_turn: 0, kept_turns: [] }
  const isKept = !atOnce && wanted.contact_ids.includes(running.contact_id)
  const from_ms = isKept ? Math.max(running.start_ms, rotationSinceMs(before)) : nowMs
  const handoverMs = isKept ? running.end_ms : nowMs
  const kept_turns = isKept ? [asKept({ ...running, start_ms: from_ms })] : []
  // If the handover time has moved, a turn that would be less than half as long joins the one after it.
  const next = regularTurnsFrom(wanted, handoverMs).find(
    ({ start_ms, end_ms }) => (isKept ? (start_ms + end_ms) / 2 : end_ms) > handoverMs,
  )
  if (next === undefined) return { from_ms, first_turn: 0, kept_turns }
  const { length } = wanted.contact_ids
  // A new start date says whose turn is when.
  const first_turn =
    wanted.start_date === before.start_date ? modulo(nextPlace(edit, running) - next.number, length) : 0
  const contact_id = wanted.contact_ids[(next.number + first_turn) % length]
  if (contact_id !== undefined && next.start_ms > handoverMs)
    kept_turns.push(asKept({ ...next, contact_id, start_ms: handoverMs }))
  return { from_ms, first_turn, kept_turns }
}

/** The turn at that time and the next, unless the rotation starts later still. */
const regularTurnsFrom = (rotation: Rotation, fromMs: number) =>
  regularTurnsOf(rotation, { start_ms: fromMs, end_ms: fromMs + turnDays(rotation) * dayMs })

const asKept = ({ contact_id, start_ms, end_ms, time_zone, hours }: Turn): KeptTurn => ({
  contact_id,
  starts_at: isoTime(start_ms),
  ends_at: isoTime(end_ms),
  time_zone,
  hours,
})

/** The place in the new list of whoever follows the running turn. */
function nextPlace({ before, wanted, atOnce }: Edit, running: Turn): number {
  const old = before.contact_ids
  const now = wanted.contact_ids
  const place = placeOf(running, before)
  // An edit of the times alone is no reason for a handover.
  if (atOnce) return !differ(old, now) && differ(timesOf(before), timesOf(wanted)) ? place : 0
  const own = movedPlace(place, old, now)
  if (own !== undefined) return own + 1
  const substitute = now[place]
  const isReplaced =
    substitute !== undefined && (!old.includes(substitute) || !differ(old.with(place, substitute), now))
  if (isReplaced) return place
  const following = old.map((_, step) => movedPlace((place + step) % old.length, old, now))
  return following.find((one) => one !== undefined) ?? 0
}

/** A contact may be in the list several times. This is its last place before the turn that comes next. */
function placeOf({ contact_id, end_ms }: Turn, rotation: Rotation): number {
  const { contact_ids, first_turn = 0 } = rotation
  const next = regularTurnsFrom(rotation, end_ms).find((turn) => (turn.start_ms + turn.end_ms) / 2 > end_ms)
  const backwards = contact_ids.map((_, step) =>
    modulo((next?.number ?? 0) + first_turn - 1 - step, contact_ids.length),
  )
  return backwards.find((place) => contact_ids[place] === contact_id) ?? 0
}

/** A contact's second place in the old list is its second in the new one. Undefined if it has left. */
function movedPlace(place: number, old: readonly string[], now: readonly string[]): number | undefined {
  const earlier = old.slice(0, place).filter((id) => id === old[place]).length
  const places = now.flatMap((id, index) => (id === old[place] ? index : []))
  return places[earlier] ?? places.at(-1)
}
