/**
 * Which slots are due. Given the assignments and the wall clock it hands out each slot once, in order of
 * start. What a test then does changes nothing here. One heap holds the next slot of every assignment, so
 * that ten thousand of them need one timer.
 */
import { firstSlotFrom, slotStartMs } from '../../common/timetable.ts'
import { type Assignment, isOfKind } from '../../common/wire/assignment.ts'
import { Heap } from './heap.ts'

/**
 * A slot that could not start within this time is missed: it is counted and never caught up. Slots are late
 * if the probe was restarting or asleep, or if more are due in one second than it can write down.
 */
export const slotLateMsMax = 30_000
/**
 * The part of that delay for which the detection bound has room. A slot that starts even later is outside of
 * the bound: an outage meanwhile is found by the other vantages, or counts from the return of this one.
 */
const lateMsInBudget = 5000
/** Slots are written to disk and started in one go, so only this many are handed out at a time. */
const slotsAtOnceMax = 50
/**
 * Mails start together, at whole multiples of this. Beside others a round trip costs a third less CPU time,
 * because the processor's caches are warm.
 */
const togetherMs = 2000
/** A start is never put off for more than this part of the period, so that short periods stay even. */
const delayShare = 1 / 20

/** All times UTC in ms. `slotAtMs` is the planned instant, `startAtMs` the same with its delay. */
export type DueSlot = { assignment: Assignment; slot: number; slotAtMs: number; startAtMs: number }

/** How long after its planned instant a slot starts. A service would seem slow if many were asked at once. */
export function startDelayMs(assignment: Assignment, slot: number): number {
  const { plan } = assignment
  if (!isOfKind(plan, 'roundtrip') && !isOfKind(plan, 'mailbox')) return 0
  const stepMs = Math.min(togetherMs, plan.period_s * 1000 * delayShare)
  return (stepMs - (slotStartMs(rateOf(assignment), slot) % stepMs)) % stepMs
}

type Entry = { assignment: Assignment; slot: number }

export class Timetable {
  #entries = new Map<string, Entry>()
  #generations = new Map<string, Assignment[]>()
  /** When each monitor's newest slot was due, so that a successor that comes late does not rerun it. */
  #newestMs = new Map<string, number>()
  #queue = new Heap<Entry>()
  #askedMs = Number.NEGATIVE_INFINITY
  #missed = 0
  #late = 0

  /** Slots that were missed: it was too late to start a test for them. */
  get missed(): number {
    return this.#missed
  }

  /** Slots that started later than the detection bound has room for. */
  get late(): number {
    return this.#late
  }

  /** Takes over new standing orders. An assignment that was there before goes on where it stood. */
  replace(assignments: readonly Assignment[], nowMs: number): void {
    const before = this.#entries
    this.#entries = new Map()
    this.#generations = Map.groupBy(assignments, (assignment) => assignment.plan.monitor_id)
    this.#newestMs = new Map([...this.#newestMs].filter(([monitorId]) => this.#generations.has(monitorId)))
    this.#queue = new Heap()
    for (const assignment of assignments) {
      const known = before.get(assignment.id)
      const goesOn = known !== undefined && sameRate(known.assignment, assignment)
      const slot = goesOn ? known.slot : firstStartable(assignment, nowMs)
      const entry = { assignment, slot }
      this.#entries.set(assignment.id, entry)
      this.#enqueue(entry)
    }
  }

  /** The assignment that gives the monitor to this probe at this instant, if one does. */
  holderOf(monitorId: string, atMs: number): Assignment | undefined {
    return (this.#generations.get(monitorId) ?? [])
      .filter((assignment) => holds(assignment, atMs))
      .reduce<Assignment | undefined>(
        (best, next) => (best && best.generation >= next.generation ? best : next),
        undefined,
      )
  }

  /**
   * Takes out slots that are due, the earliest first and a limited number at a time. Each is handed out once,
   * unless somebody sets the clock back.
   */
  due(nowMs: number): DueSlot[] {
    // Otherwise no slot would start until the clock is back where it was. The journal knows which slots have
    // run.
    if (nowMs < this.#askedMs - slotLateMsMax) this.#startAnew(nowMs)
    this.#askedMs = nowMs
    const due: DueSlot[] = []
    for (
      let entry = this.#queue.popDue(nowMs);
      entry !== undefined;
      entry = due.length < slotsAtOnceMax ? this.#queue.popDue(nowMs) : undefined
    ) {
      const slot = dueSlot(entry)
      const next = nextStartable(slot, nowMs)
      if (this.#wins(slot)) {
        const lateMs = nowMs - slot.startAtMs
        const isMissed = lateMs > slotLateMsMax
        if (!isMissed) {
          due.push(slot)
          this.#newestMs.set(slot.assignment.plan.monitor_id, slot.slotAtMs)
        }
        if (!isMissed && lateMs > lateMsInBudget) this.#late += 1
        // After a long sleep the slots passed over are counted in one go, not with one heap operation each.
        this.#missed += (isMissed ? 1 : 0) + skippedSlots(slot, next)
      }
      entry.slot = next
      this.#enqueue(entry)
    }
    return due
  }

  #startAnew(nowMs: number): void {
    this.#queue = new Heap()
    for (const entry of this.#entries.values()) {
      entry.slot = firstStartable(entry.assignment, nowMs)
      this.#enqueue(entry)
    }
  }

  /** When `due` is to be asked next, UTC in ms; null while no slot lies ahead. */
  nextWakeAt(): number | null {
    return this.#queue.peek()?.atMs ?? null
  }

  /** If two assignments of a monitor overlap, the latest generation that has begun runs the slot, alone. */
  #wins({ assignment, slotAtMs }: DueSlot): boolean {
    const { monitor_id } = assignment.plan
    return (
      this.#newestMs.get(monitor_id) !== slotAtMs && this.holderOf(monitor_id, slotAtMs)?.id === assignment.id
    )
  }

  #enqueue(entry: Entry): void {
    const { last_slot } = entry.assignment
    if (last_slot === null || entry.slot <= last_slot) this.#queue.push(dueSlot(entry).startAtMs, entry)
  }
}

function dueSlot({ assignment, slot }: Entry): DueSlot {
  const slotAtMs = slotStartMs(rateOf(assignment), slot)
  return { assignment, slot, slotAtMs, startAtMs: slotAtMs + startDelayMs(assignment, slot) }
}

/** The first slot of all that may still start in time. */
const firstStartable = (assignment: Assignment, nowMs: number): number =>
  Math.max(assignment.first_slot, firstSlotFrom(rateOf(assignment), nowMs - slotLateMsMax))

/** The next slot that may still start in time. */
const nextStartable = ({ assignment, slot }: DueSlot, nowMs: number): number =>
  Math.max(slot + 1, firstSlotFrom(rateOf(assignment), nowMs - slotLateMsMax - togetherMs))

function skippedSlots({ assignment, slot }: DueSlot, next: number): number {
  const last = assignment.last_slot === null ? next - 1 : Math.min(next - 1, assignment.last_slot)
  return Math.max(0, last - slot)
}

const rateOf = ({ epoch_ms, phase_ms, plan }: Assignment) => ({ epoch_ms, phase_ms, period_s: plan.period_s })

const sameRate = (a: Assignment, b: Assignment): boolean =>
  a.epoch_ms === b.epoch_ms &&
  a.phase_ms === b.phase_ms &&
  a.plan.period_s === b.plan.period_s &&
  a.first_slot === b.first_slot

/** From the start of its first slot until the slot after its last would start. */
function holds(assignment: Assignment, atMs: number): boolean {
  const rate = rateOf(assignment)
  if (atMs < slotStartMs(rate, assignment.first_slot)) return false
  return assignment.last_slot === null || atMs < slotStartMs(rate, assignment.last_slot + 1)
}
