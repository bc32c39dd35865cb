/** The totals of many runs, as one object for the final report. */

import type { FewCounts } from './few-locations.ts'
import { crashPoints } from './life.ts'
import type { OutageAccount } from './oracle.ts'
import { addEndCounts, type EndCounts, emptyEndCounts } from './outage-end.ts'
import { addStartCounts, emptyStartCounts, type StartCounts } from './outage-start.ts'
import { addPastCounts, emptyPastCounts, type PastCounts } from './past-duty.ts'
import { type CrashCounts, emptyCrashCounts } from './probe-crashes.ts'
import type { RunReport, Violation } from './run.ts'

export type Totals = {
  monitor_years: number
  /** Alerts sent while mail worked, to the wrong recipient, or without an incident. */
  false_pages: number
  missed: number
  late: number
  duplicate_pages: number
  /** The longest time to alert, counted from the same moment as its maximum. */
  worst_detection_s: number
  /** The largest time to alert as a fraction of its maximum. */
  worst_share_of_bound: number
  seeds: { first: string; count: number }
  commit: string
  /** Outages that had to be reported, by the moment from which the maximum time counts, and optional ones. */
  outages: { start: number; start_fewer_vantages: number; later: number; optional: number }
  /**
   * Alerts for which a quorum of independent locations each really lost a message by chance, without an
   * outage.
   */
  coincidences: number
  /** The same during a brownout. */
  brownout_pages: number
  maybe_down: FewCounts
  /** Warnings about lost mail. A false one is among `other_violations`. */
  loss_warnings: number
  pages: { down: number; past: number; unconfirmed: number }
  /** Remote clock estimates, and the wrong ones: a true offset outside the bound, or an undetected step. */
  clock_bounds_checked: number
  clock_bounds_wrong: number
  /**
   * True offsets outside the bound that are excused, because a step in the estimate's span contradicts
   * nothing.
   */
  clock_bounds_after_unnoticed_step: number
  /** Also excused: a message in transit during a step was taken as newer than one timestamped after it. */
  clock_bounds_step_under_way: number
  /** Also excused: the clock drifts by more than the bound allows for. */
  clock_bounds_beyond_drift: number
  /** The ranges that incidents stated, and those that are wrong at either end, or too wide. */
  intervals_checked: number
  intervals_wrong: number
  /** The cases without a guarantee, and ranges that are wider than necessary. */
  intervals: StartCounts
  interval_ends: EndCounts
  /** Past outages that had to be reported, and those that were missed. */
  past_outages_due: number
  past_outages_missed: number
  /** All past outages: those that were due, and why the others were not. */
  past_outages: PastCounts
  /** Probe crashes between recording an action and performing it, by crash point. */
  probe_crashes: CrashCounts
  /**
   * All other violations: a broken probe guarantee, a recovery notification during an outage, too few
   * independent locations, or a state that never settles.
   */
  other_violations: number
  stretches: number
  events: number
}

export const emptyTotals = (first: bigint, commit: string): Totals => ({
  monitor_years: 0,
  false_pages: 0,
  missed: 0,
  late: 0,
  duplicate_pages: 0,
  worst_detection_s: 0,
  worst_share_of_bound: 0,
  seeds: { first: String(first), count: 0 },
  commit,
  outages: { start: 0, start_fewer_vantages: 0, later: 0, optional: 0 },
  coincidences: 0,
  brownout_pages: 0,
  maybe_down: { due: 0, unprovable: 0 },
  loss_warnings: 0,
  pages: { down: 0, past: 0, unconfirmed: 0 },
  clock_bounds_checked: 0,
  clock_bounds_wrong: 0,
  clock_bounds_after_unnoticed_step: 0,
  clock_bounds_step_under_way: 0,
  clock_bounds_beyond_drift: 0,
  intervals_checked: 0,
  intervals_wrong: 0,
  intervals: emptyStartCounts(),
  interval_ends: emptyEndCounts(),
  past_outages_due: 0,
  past_outages_missed: 0,
  past_outages: emptyPastCounts(),
  probe_crashes: emptyCrashCounts(),
  other_violations: 0,
  stretches: 0,
  events: 0,
})

export function addRun(totals: Totals, report: RunReport): void {
  totals.monitor_years += report.years
  totals.seeds.count += 1
  totals.stretches += report.stretches
  totals.loss_warnings += report.lossWarnings
  totals.maybe_down.due += report.maybeDown.due
  totals.maybe_down.unprovable += report.maybeDown.unprovable
  totals.events += report.events
  totals.pages.down += report.pages.down
  totals.pages.past += report.pages.past
  totals.pages.unconfirmed += report.pages.unconfirmed
  totals.clock_bounds_checked += report.clock.checked
  totals.clock_bounds_after_unnoticed_step += report.clock.afterUnnoticedStep
  totals.clock_bounds_step_under_way += report.clock.stepUnderWay
  totals.clock_bounds_beyond_drift += report.clock.beyondDrift
  totals.intervals_checked += report.starts.checked
  addStartCounts(totals.intervals, report.starts)
  addEndCounts(totals.interval_ends, report.ends)
  totals.past_outages_due += report.past.due
  addPastCounts(totals.past_outages, report.past)
  for (const point of crashPoints) totals.probe_crashes[point] += report.probeCrashes[point]
  for (const outage of report.outages) addOutage(totals, outage)
  for (const violation of report.violations) addViolation(totals, violation)
}

/** Coincidences are counted but are not errors, because a whole quorum really lost messages. */
export const isError = ({ kind }: Violation): boolean => kind !== 'coincidence' && kind !== 'in_brownout'

function addOutage(totals: Totals, { must, detectionMs }: OutageAccount): void {
  totals.outages[must?.countedFrom ?? 'optional'] += 1
  if (must === null || detectionMs === null) return
  totals.worst_detection_s = Math.max(totals.worst_detection_s, Math.round(detectionMs / 1000))
  totals.worst_share_of_bound = Math.max(
    totals.worst_share_of_bound,
    Math.round((1000 * detectionMs) / must.boundMs) / 1000,
  )
}

function addViolation(totals: Totals, { kind }: Violation): void {
  if (kind === 'false_page') totals.false_pages += 1
  else if (kind === 'missed') totals.missed += 1
  else if (kind === 'late') totals.late += 1
  else if (kind === 'duplicate_page') totals.duplicate_pages += 1
  else if (kind === 'clock_bound') totals.clock_bounds_wrong += 1
  else if (kind === 'wrong_start' || kind === 'wrong_end') totals.intervals_wrong += 1
  else if (kind === 'past_missed') totals.past_outages_missed += 1
  else if (kind === 'coincidence') totals.coincidences += 1
  else if (kind === 'in_brownout') totals.brownout_pages += 1
  else totals.other_violations += 1
}
