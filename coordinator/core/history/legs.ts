/**
 * Legs: how long a mail was on its way out, and how long on its way back. They are measured by two clocks,
 * the probe's and the responder's, which nobody has ever compared. But a mail cannot be stamped before it
 * left or after it came back. So every run bounds the difference, theta = responder's clock − UTC:
 *
 *   stamp − returned − error  <=  theta  <=  stamp + resolution − sent + error
 *
 * Theta belongs to the responder's machine and not to the path. So the quickest way out of one run and the
 * quickest way back of another bound it together, from whichever vantage they are. What remains unknown is
 * half the time that even the quickest mails needed, so legs are intervals. No alarm rule uses them: a wrong
 * clock can spoil nothing but its own legs.
 */
import { dayMs, formatDuration, minuteMs, secondMs } from '../../../common/durations.ts'

/** A test as far as legs need it. Times are the probe's wall clock, `rtt_ms` its monotonic one. */
export type StampedTest = {
  id: string
  started_at: number
  /** At the latest when the last byte left. */
  sent_at: number
  returned_at: number
  rtt_ms: number
  /** The responder's first stamp. */
  stamp_at: number
  /** Mailboxes, and some shells, know whole seconds only. */
  may_be_in_seconds?: boolean
  clock_offset_ms: number | null
  clock_error_ms: number | null
}

/** What one mail says about the responder's clock. Times are UTC ms, as far as the probe knows it. */
export type LegRun = {
  id: string
  sent_ms: number
  /** From the last byte to the return, monotonic. */
  transit_ms: number
  /** By the responder's clock. */
  stamp_ms: number
  in_seconds?: true
  /** The most by which `sent_ms` may be wrong. */
  error_ms: number
  /**
   * The probe did not know its own clock's error: `assumedErrorMs` stands in for it, and nothing is
   * guaranteed.
   */
  assumed: boolean
}

export type RemoteClock = {
  /**
   * How far the clock is ahead of UTC at `at_ms`. The truth is within `offset_ms` ± `error_ms`, unless
   * somebody has set the clock unnoticed since `since_ms`.
   */
  offset_ms: number
  error_ms: number
  at_ms: number
  /** The runs that agree, and when the oldest of them was sent. */
  run_ids: ReadonlySet<string>
  since_ms: number
  /** By how much, at least, somebody set the clock just before `since_ms`; positive is forward. */
  step_ms: number | null
}

export type Interval = { min: number; max: number }
export type Legs = { outbound_ms: Interval; return_ms: Interval }

/**
 * `known`: the legs of an ordinary mail can be told apart · `unknown`: the error is more than half of its
 * way, or nothing was stamped yet · `suppressed`: every probe's own clock may be wrong by more than a second.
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
/** A machine that synchronises its clock at all is hardly ever further off. */
export const assumedErrorMs = 100
const errorMsMax = secondMs
/** From this much on, signatures (DKIM), Kerberos and one-time passwords fail. */
const noticeMs = 30 * secondMs

/** Stamps are rounded down. */
const resolutionMs = (run: LegRun): number => (run.in_seconds ? secondMs : 1)

const driftMs = (durationMs: number): number => (Math.abs(durationMs) * driftPpm) / 1e6

/**
 * If a wall clock was set during the test, its two durations differ, and the times may be wrong by that
 * difference. The probe read its clock's offset at one moment of the test; away from that moment its quartz
 * drifts. An offset without an error is no reading of NTP but an estimate by the coordinator
 * (core/fleet/probe-clock.ts), and nothing bounds its error.
 */
export function legRunOf(test: StampedTest): LegRun {
  const setMs = Math.abs(test.returned_at - test.started_at - test.rtt_ms)
  const ownErrorMs =
    test.clock_error_ms ?? (test.clock_offset_ms === null ? assumedErrorMs : Number.POSITIVE_INFINITY)
  const assumed = test.clock_offset_ms === null || test.clock_error_ms === null
  return {
    id: test.id,
    sent_ms: test.sent_at + (test.clock_offset_ms ?? 0),
    transit_ms: Math.max(0, test.rtt_ms - (test.sent_at - test.started_at)),
    stamp_ms: test.stamp_at,
    ...(test.may_be_in_seconds && test.stamp_at % secondMs === 0 ? { in_seconds: true } : {}),
    error_ms: ownErrorMs + ownResolutionMs + setMs + driftMs(test.rtt_ms),
    assumed,
  }
}

/** Everything that the runs say at `nowMs`, in any order. Runs older than the window are ignored. */
export function readLegs(runs: readonly LegRun[], nowMs: number): LegsReading {
  const recent = runs.filter((run) => run.sent_ms >= nowMs - windowMs)
  const usable = recent.filter((run) => run.error_ms <= errorMsMax)
  const measured = usable.filter((run) => !run.assumed)
  // A probe that does not know its own clock must not spoil what the others know.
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
    notice: noticeOf(clock, assumed),
    legs,
  }
}

/**
 * Goes back from the newest run for as long as all agree. The first run that contradicts newer ones was
 * stamped before somebody set the clock, and so was everything older. The clock was set between that run and
 * the oldest one that it contradicts. Runs that returned between these two agree with both and may be from
 * before, so they do not count either. Null: there is no run.
 *
 * The true offset is within the bound if the remote clock was not set unnoticed between `since_ms` and
 * `at_ms` and drifted by no more than 50 ppm, and if each probe's clock was within the error that it
 * reported. Runs that agree cannot show a small step: if it is less than the runs leave open, it contradicts
 * none, and the bound may be wrong by as much. Nor can a mail that was under way while the clock was set: if
 * it returns after one that was stamped later, it is taken for the newer, until a run contradicts it.
 */
export function estimateRemoteClock(runs: readonly LegRun[]): RemoteClock | null {
  const newestFirst = runs.toSorted((a, b) => returnedMs(b) - returnedMs(a))
  const [newest] = newestFirst
  if (newest === undefined) return null
  let agreed: Bounds = everything
  let sinceMs = returnedMs(newest)
  for (const [index, run] of newestFirst.entries()) {
    // Two runs are compared over the time between them. With the drift since then, a step that was once
    // noticed could be forgotten.
    const thenMs = returnedMs(run)
    const { low, high } = boundsOf(run, thenMs)
    agreed = widened(agreed, driftMs(sinceMs - thenMs))
    sinceMs = thenMs
    if (disagree({ low, high }, agreed)) {
      const stepMs = low > agreed.high ? agreed.high - low : agreed.low - high
      const oldest = newestFirst
        .slice(0, index)
        .findLastIndex((newer) => disagree({ low, high }, boundsOf(newer, thenMs)))
      // By less than a rounding error, the runs may agree one by one: then only the newest is certain.
      return clockOf(newestFirst.slice(0, Math.max(0, oldest) + 1), stepMs)
    }
    agreed = intersection(agreed, { low, high })
  }
  return clockOf(newestFirst, null)
}

function clockOf(agreeing: readonly LegRun[], stepMs: number | null): RemoteClock {
  const atMs = Math.max(...agreeing.map(returnedMs))
  const { low, high } = agreeing.map((run) => boundsOf(run, atMs)).reduce(intersection, everything)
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

/** Null while the error is more than half of the way: the legs then say no more than the round trip does. */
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
const everything: Bounds = { low: Number.NEGATIVE_INFINITY, high: Number.POSITIVE_INFINITY }
const widened = ({ low, high }: Bounds, byMs: number): Bounds => ({ low: low - byMs, high: high + byMs })
const disagree = (a: Bounds, b: Bounds): boolean => a.low > b.high || a.high < b.low
const intersection = (a: Bounds, b: Bounds): Bounds => ({
  low: Math.max(a.low, b.low),
  high: Math.min(a.high, b.high),
})

/** What one run says about the remote clock at `atMs`. Its stamp was made at some moment on the way. */
function boundsOf(run: LegRun, atMs: number): Bounds {
  const slackMs = run.error_ms + driftMs(run.transit_ms) + driftMs(atMs - returnedMs(run))
  return {
    low: run.stamp_ms - returnedMs(run) - slackMs,
    high: run.stamp_ms + resolutionMs(run) - run.sent_ms + slackMs,
  }
}

function noticeOf({ offset_ms, error_ms }: RemoteClock, assumed: boolean): string | null {
  if (Math.abs(offset_ms) - error_ms <= noticeMs) return null
  const sizeMs = Math.round(Math.abs(offset_ms) / secondMs) * secondMs
  const size = sizeMs < 10 * minuteMs ? `${sizeMs / secondMs} s` : formatDuration(sizeMs)
  const doubt = assumed ? ', according to probes whose own clocks are not verified' : ''
  return `your server's clock is ${size} ${offset_ms > 0 ? 'ahead' : 'behind'}${doubt}`
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  return sorted[Math.floor(sorted.length / 2)] ?? 0
}
