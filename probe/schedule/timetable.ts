/**
 * Decides which slots (scheduled tests) are due. Given the assignments and the wall clock, it returns each
 * slot once, in order of start time, regardless of test outcomes. One heap holds the next slot of every
 * assignment, so ten thousand of them need only one timer.
 */
import { isService } from '../../common/monitor-types/kinds.ts'
import { firstSlotFrom, slotStartMs } from '../../common/timetable.ts'
import type { Assignment } from '../../common/wire/assignment.ts'
import { Heap } from './heap.ts'

/**
 * A slot that cannot start within this time is counted as missed and never caught up. Slots are late if the
 * probe was restarting or suspended, or if more are due in one second than it can record.
 */
export const slotLateMsMax = 30_000
/**
 * How much of that delay the maximum time to alert allows for. A later start is not covered by it: an outage
 * in the meantime is found by the other locations, or counts from when this one resumes.
 */
const lateMsInBudget = 5000
/** Slots are recorded and started in one go, so only this many are returned at a time. */
const slotsAtOnceMax = 50
/**
 * Mail tests start together, at multiples of this. In a batch, a round trip takes a third less CPU time
 * because the caches are warm.
 */
const batchMs = 2000
/** A start is never delayed by more than this fraction of the interval, so that short intervals stay even. */
const delayShare = 1 / 20

/** Times are UTC in ms. `slotAtMs` is the scheduled time, and `startAtMs` adds the start delay. */
export type DueSlot = { assignment: Assignment; slot: number; slotAtMs: number; startAtMs: number }

/** How long after its scheduled time a slot starts. Service checks are not batched, as they'd seem slow. */
export function startDelayMs(assignment: Assignment, slot: number): number {
  const { plan } = assignment
  if (isService(plan.kind)) return 0
  const stepMs = Math.min(batchMs, plan.period_s * 1000 * delayShare)
  return (stepMs - (slotStartMs(rateOf(assignment), slot) % stepMs)) % stepMs
}

type Entry = { assignment: Assignment; slot: number }

export class Timetable {
  #entries = new Map<string, Entry>()
  #generations = new Map<string, Assignment[]>()
  /** When each monitor's latest slot was due, so a newer assignment arriving late does not rerun it. */
  #newestMs = new Map<string, number>()
  /** The assignments that apply even before their first slot, because the clock was set back. */
  #repeated = new Set<string>()
  #queue = new Heap<Entry>()
  #askedMs = Number.NEGATIVE_INFINITY
  #missed = 0
  #late = 0

  /** The number of slots that were too late to start. */
  get missed(): number {
    return this.#missed
  }

  /** The number of slots that started later than the maximum time to alert allows for. */
  get late(): number {
    return this.#late
  }

  /** Replaces the assignments. One that was already known continues from its current slot. */
  replace(given: readonly Assignment[], nowMs: number): void {
    this.#repeated = new Set(given.map(({ id }) => id).filter((id) => this.#repeated.has(id)))
    const assignments = given.map((one) =>
      this.#repeated.has(one.id) ? { ...one, first_slot: Number.NEGATIVE_INFINITY } : one,
    )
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

  /** Whether the clock was set back since the last call of `due`. Before the first, that is unknown. */
  mayHaveGoneBack(nowMs: number): boolean {
    return this.#askedMs === Number.NEGATIVE_INFINITY || nowMs < this.#askedMs - slotLateMsMax
  }

  /** Goes on testing these monitors from `nowMs`, although they were already tested at later times. */
  repeat(monitorIds: ReadonlySet<string>, nowMs: number): void {
    if (monitorIds.size === 0) return
    for (const monitorId of monitorIds) {
      this.#newestMs.delete(monitorId)
      for (const { id, last_slot } of this.#generations.get(monitorId) ?? [])
        if (last_slot === null) this.#repeated.add(id)
    }
    this.replace([...this.#generations.values()].flat(), nowMs)
  }

  /** The assignment under which this probe tests the monitor at this time, if any. */
  assignmentOf(monitorId: string, atMs: number): Assignment | undefined {
    return (this.#generations.get(monitorId) ?? [])
      .filter((assignment) => appliesAt(assignment, atMs))
      .reduce<Assignment | undefined>(
        (best, next) => (best && best.generation >= next.generation ? best : next),
        undefined,
      )
  }

  /** Like `assignmentOf`, but also one whose first slot is still to come. */
  latestOf(monitorId: string, atMs: number): Assignment | undefined {
    const open = this.#generations.get(monitorId)?.find(({ last_slot }) => last_slot === null)
    return open ?? this.assignmentOf(monitorId, atMs)
  }

  /** Dequeues a limited number of due slots, earliest first. Each comes once, unless the clock goes back. */
  due(nowMs: number): DueSlot[] {
    // After the clock is set back, no slot would otherwise start until it has caught up. The journal decides
    // which may run again.
    if (nowMs < this.#askedMs - slotLateMsMax) this.#restartFrom(nowMs)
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
        // After a long sleep, skipped slots are counted in one go instead of with one heap operation each.
        this.#missed += (isMissed ? 1 : 0) + skippedSlots(slot, next)
      }
      entry.slot = next
      this.#enqueue(entry)
    }
    return due
  }

  #restartFrom(nowMs: number): void {
    this.#queue = new Heap()
    for (const entry of this.#entries.values()) {
      entry.slot = firstStartable(entry.assignment, nowMs)
      this.#enqueue(entry)
    }
  }

  /** When to call `due` next (UTC, ms), or null if there are no further slots. */
  nextWakeAt(): number | null {
    return this.#queue.peek()?.atMs ?? null
  }

  /** If two assignments of a monitor overlap, only the latest generation that has begun runs the slot. */
  #wins({ assignment, slotAtMs }: DueSlot): boolean {
    const { monitor_id } = assignment.plan
    return (
      this.#newestMs.get(monitor_id) !== slotAtMs &&
      this.assignmentOf(monitor_id, slotAtMs)?.id === assignment.id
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

/** The assignment's first slot that can still start in time. */
const firstStartable = (assignment: Assignment, nowMs: number): number =>
  Math.max(assignment.first_slot, firstSlotFrom(rateOf(assignment), nowMs - slotLateMsMax))

/** The next slot that may still start in time. */
const nextStartable = ({ assignment, slot }: DueSlot, nowMs: number): number =>
  Math.max(slot + 1, firstSlotFrom(rateOf(assignment), nowMs - slotLateMsMax - batchMs))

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

/** An assignment applies from the start of its first slot until the slot after its last would start. */
function appliesAt(assignment: Assignment, atMs: number): boolean {
  const rate = rateOf(assignment)
  if (atMs < slotStartMs(rate, assignment.first_slot)) return false
  return assignment.last_slot === null || atMs < slotStartMs(rate, assignment.last_slot + 1)
}
