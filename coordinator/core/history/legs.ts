/**
 * Splits a round trip into its legs: delivery time and return time. They are measured by two unsynchronized
 * clocks, the probe's and the responder's. But the responder's timestamp must lie between sending and return,
 * so every run bounds theta = responder's clock − UTC:
 *
 *   timestamp − returned − error  <=  theta  <=  timestamp + resolution − sent + error
 *
 * Theta depends on the responder's machine and not on the path, so the fastest delivery and the fastest
 * return bound it together, even from different runs and locations. Half of their sum remains uncertain, so
 * legs are intervals. No alert rule uses them, so a wrong clock affects nothing else.
 */
import { dayMs, formatDuration, minuteMs, secondMs } from '../../../common/durations.ts'

/** What legs need of a test. Times are by the probe's wall clock, `rtt_ms` by its monotonic one. */
export type StampedTest = {
  id: string
  started_at: number
  /** No later than when the last byte was sent. */
  sent_at: number
  returned_at: number
  rtt_ms: number
  /** The responder's first timestamp. */
  stamp_at: number
  /** Mailboxes and some shells give timestamps in whole seconds only. */
  may_be_in_seconds?: boolean
  clock_offset_ms: number | null
  clock_error_ms: number | null
}

/** One test's evidence about the responder's clock. Times are the probe's best estimate of UTC, in ms. */
export type LegRun = {
  id: string
  sent_ms: number
  /** From the last byte to the return, monotonic. */
  transit_ms: number
  /** By the responder's clock. */
  stamp_ms: number
  in_seconds?: true
  error_ms: number
  /** The probe did not know its clock error, so `assumedErrorMs` is used and the bounds are uncertain. */
  assumed: boolean
}

export type RemoteClock = {
  /**
   * How far the clock is ahead of UTC at `at_ms`. The true value is within `offset_ms` ± `error_ms`, unless
   * the clock was stepped undetected after `since_ms`.
   */
  offset_ms: number
  error_ms: number
  at_ms: number
  /** The runs that agree, and when the oldest of them was sent. */
  run_ids: ReadonlySet<string>
  since_ms: number
  /** The minimum size of the clock step just before `since_ms`. Positive is forward. */
  step_ms: number | null
}

export type Interval = { min: number; max: number }
export type Legs = { outbound_ms: Interval; return_ms: Interval }

/**
 * - `known`: the legs of a typical message can be distinguished.
 * - `unknown`: the error exceeds half of its transit time, or there is no timestamp yet.
 * - `suppressed`: every probe's own clock may be wrong by more than a second.
 */
export type LegsState = 'known' | 'unknown' | 'suppressed'

export type LegsReading = {
  state: LegsState
  clock: RemoteClock | null
  /** No probe knew its own clock's error. */
  assumed: boolean
  notice: string | null
  legs: ReadonlyMap<string, Legs>
}

export const windowMs = dayMs
/** An ordinary quartz drifts 0.18 s in an hour. */
const driftPpm = 50
/** Our own times are in whole ms: a start and an arrival may each be wrong by one. */
const ownResolutionMs = 2
/** A machine that synchronizes its clock at all is rarely further off. */
export const assumedErrorMs = 100
const errorMsMax = secondMs
/** An offset of this size breaks signatures (DKIM), Kerberos and one-time passwords. */
const warningOffsetMs = 30 * secondMs

/** Timestamps are rounded down. */
const resolutionMs = (run: LegRun): number => (run.in_seconds ? secondMs : 1)

const driftMs = (durationMs: number): number => (Math.abs(durationMs) * driftPpm) / 1e6

/**
 * If the wall clock was stepped during the test, the wall and monotonic durations differ, and the difference
 * adds to the error. So does drift, because the probe read its offset only once. An offset without an error
 * is the coordinator's estimate (core/fleet/probe-clock.ts) and not from NTP, so its error is unbounded.
 */
export function legRunOf(test: StampedTest): LegRun {
  const clockStepMs = Math.abs(test.returned_at - test.started_at - test.rtt_ms)
  const ownErrorMs =
    test.clock_error_ms ?? (test.clock_offset_ms === null ? assumedErrorMs : Number.POSITIVE_INFINITY)
  const assumed = test.clock_offset_ms === null || test.clock_error_ms === null
  return {
    id: test.id,
    sent_ms: test.sent_at + (test.clock_offset_ms ?? 0),
    transit_ms: Math.max(0, test.rtt_ms - (test.sent_at - test.started_at)),
    stamp_ms: test.stamp_at,
    ...(test.may_be_in_seconds && test.stamp_at % secondMs === 0 ? { in_seconds: true } : {}),
    error_ms: ownErrorMs + ownResolutionMs + clockStepMs + driftMs(test.rtt_ms),
    assumed,
  }
}

/** Computes the legs at `nowMs`. The runs may be in any order, and those before the window are ignored. */
export function readLegs(runs: readonly LegRun[], nowMs: number): LegsReading {
  const recent = runs.filter((run) => run.sent_ms >= nowMs - windowMs)
  const usable = recent.filter((run) => run.error_ms <= errorMsMax)
  const measured = usable.filter((run) => !run.assumed)
  // Prefer runs with a measured clock error, so that assumed ones cannot spoil the estimate.
  const chosen = measured.length > 0 ? measured : usable
  const clock = estimateRemoteClock(chosen)
  if (clock === null) {
    const state = recent.length > 0 ? 'suppressed' : 'unknown'
    return { state, clock, assumed: false, notice: null, legs: new Map() }
  }
  const agreeing = chosen.filter((run) => clock.run_ids.has(run.id))
  const legs = new Map<string, Legs>()
  for (const run of agreeing) {
    const found = legsOf(run, clock)
    if (found !== null) legs.set(run.id, found)
  }
  const assumed = measured.length === 0
  return {
    state: clock.error_ms <= median(agreeing.map((run) => run.transit_ms)) / 2 ? 'known' : 'unknown',
    clock,
    assumed,
    notice: clockWarning(clock, assumed),
    legs,
  }
}

/**
 * Walks back from the newest run while all runs agree. The first run that contradicts newer ones, and all
 * older runs, are from before a clock step. The step lies between that run and the oldest one that it
 * contradicts. Runs between these two may be from either side, so they are dropped too. Null if there are no
 * runs.
 *
 * The bound holds if the remote clock was not stepped undetected between `since_ms` and `at_ms` and drifted
 * by at most 50 ppm, and each probe's clock was within its reported error. A step smaller than the runs'
 * uncertainty is not detected, and the bound may be wrong by that much. A message in transit during a step
 * can also hide it: if it returns after one with a later timestamp, it is treated as the newer until a run
 * contradicts it.
 */
export function estimateRemoteClock(runs: readonly LegRun[]): RemoteClock | null {
  const newestFirst = runs.toSorted((a, b) => returnedMs(b) - returnedMs(a))
  const [newest] = newestFirst
  if (newest === undefined) return null
  let agreed: Bounds = unbounded
  let sinceMs = returnedMs(newest)
  for (const [index, run] of newestFirst.entries()) {
    // Allow only for the drift between the runs. Including the drift until now could hide a detected step.
    const thenMs = returnedMs(run)
    const { low, high } = boundsOf(run, thenMs)
    agreed = widened(agreed, driftMs(sinceMs - thenMs))
    sinceMs = thenMs
    if (disagree({ low, high }, agreed)) {
      const stepMs = low > agreed.high ? agreed.high - low : agreed.low - high
      const oldest = newestFirst
        .slice(0, index)
        .findLastIndex((newer) => disagree({ low, high }, boundsOf(newer, thenMs)))
      // Within rounding error, the runs may agree pairwise. Then only the newest is certain.
      return clockOf(newestFirst.slice(0, Math.max(0, oldest) + 1), stepMs)
    }
    agreed = intersection(agreed, { low, high })
  }
  return clockOf(newestFirst, null)
}

function clockOf(agreeing: readonly LegRun[], stepMs: number | null): RemoteClock {
  const atMs = Math.max(...agreeing.map(returnedMs))
  const { low, high } = agreeing.map((run) => boundsOf(run, atMs)).reduce(intersection, unbounded)
  return {
    offset_ms: (low + high) / 2,
    error_ms: (high - low) / 2,
    at_ms: atMs,
    run_ids: new Set(agreeing.map(({ id }) => id)),
    since_ms: Math.min(...agreeing.map((run) => run.sent_ms)),
    step_ms: stepMs,
  }
}

/** The error at another instant, with the drift until then. */
export const errorAt = (clock: RemoteClock, atMs: number): number =>
  clock.error_ms + driftMs(atMs - clock.at_ms)

/** Null if the error exceeds half of the transit time, because the legs then add no information. */
export function legsOf(run: LegRun, clock: RemoteClock): Legs | null {
  const clockErrorMs = errorAt(clock, run.sent_ms)
  if (clockErrorMs > run.transit_ms / 2) return null
  const clip = (ms: number): number => Math.min(run.transit_ms, Math.max(0, ms))
  const outMs = run.stamp_ms - run.sent_ms - clock.offset_ms
  const min = clip(outMs - clockErrorMs - run.error_ms)
  const max = clip(outMs + resolutionMs(run) + clockErrorMs + run.error_ms)
  return { outbound_ms: { min, max }, return_ms: { min: run.transit_ms - max, max: run.transit_ms - min } }
}

const returnedMs = (run: LegRun): number => run.sent_ms + run.transit_ms

type Bounds = { low: number; high: number }
const unbounded: Bounds = { low: Number.NEGATIVE_INFINITY, high: Number.POSITIVE_INFINITY }
const widened = ({ low, high }: Bounds, byMs: number): Bounds => ({ low: low - byMs, high: high + byMs })
const disagree = (a: Bounds, b: Bounds): boolean => a.low > b.high || a.high < b.low
const intersection = (a: Bounds, b: Bounds): Bounds => ({
  low: Math.max(a.low, b.low),
  high: Math.min(a.high, b.high),
})

/** One run's bounds on the remote clock's offset at `atMs`. Its timestamp was taken somewhere in transit. */
function boundsOf(run: LegRun, atMs: number): Bounds {
  const slackMs = run.error_ms + driftMs(run.transit_ms) + driftMs(atMs - returnedMs(run))
  return {
    low: run.stamp_ms - returnedMs(run) - slackMs,
    high: run.stamp_ms + resolutionMs(run) - run.sent_ms + slackMs,
  }
}

function clockWarning({ offset_ms, error_ms }: RemoteClock, assumed: boolean): string | null {
  if (Math.abs(offset_ms) - error_ms <= warningOffsetMs) return null
  const sizeMs = Math.round(Math.abs(offset_ms) / secondMs) * secondMs
  const size = sizeMs < 10 * minuteMs ? `${sizeMs / secondMs} s` : formatDuration(sizeMs)
  const doubt = assumed ? ', according to probes whose own clocks are not verified' : ''
  return `your server's clock is ${size} ${offset_ms > 0 ? 'ahead' : 'behind'}${doubt}`
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  return sorted[Math.floor(sorted.length / 2)] ?? 0
}
