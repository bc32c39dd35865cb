/**
 * Checks an estimate of the remote clock against the ground truth, using none of the product's rules: when
 * each message was really timestamped, its real delivery and return times, and the clock's real offset.
 *
 * The error bound is guaranteed only if no undetected step occurred during the span of the estimate. So an
 * estimate may be wrong after a step since a timestamp in use, but by no more than that step, and only if no
 * message had to reveal it. Anything else is a product error.
 */
import { hourMs } from '../../common/durations.ts'
import { errorAt, type LegRun, type RemoteClock } from '../../coordinator/core/history/legs.ts'
import type { Passage, RemoteTruth, Step } from './remote-clock-world.ts'

/** A message that the estimate could use: what really happened, and what was reported. */
export type Witness = Passage & { run: LegRun }

/** The product's estimate if only these messages had returned. */
export type Reread = (witnesses: readonly Witness[]) => RemoteClock | null

/**
 * - `held`: the true offset is within the bound.
 * - `unnoticed_step`: the clock was stepped since a timestamp in use, and nothing contradicts the estimate.
 * - `under_way`: a message in transit during a step was taken as newer than one timestamped after it. Without
 *   such messages the step is detected.
 * - `beyond_drift`: the clock drifts more than allowed.
 * - `wrong`: no excuse applies, or the product reported a false step or missed one that it had to detect.
 */
export type ClockVerdict =
  { kind: 'held' | 'unnoticed_step' | 'under_way' | 'beyond_drift' } | { kind: 'wrong'; what: string }

/** The drift that the guarantee allows for. */
const allowedPpm = 50
/** Start, timestamp and arrival are each rounded down to whole milliseconds. */
const roundingMs = 4
const toleranceMs = 0.01

/** `witnesses`: every message in the window whose probe knows its own clock offset. */
export function evaluateClock(
  remote: RemoteTruth,
  witnesses: readonly Witness[],
  clock: RemoteClock,
  reread: Reread,
): ClockVerdict {
  const used = witnesses.filter(({ id }) => clock.run_ids.has(id))
  if (used.length === 0 || used.length < clock.run_ids.size)
    return wrong('it rests on runs that must not count')
  const stamps = used.map(({ stampedMs }) => stampedMs)
  const nowMs = Math.max(clock.at_ms, ...stamps)
  for (const atMs of [nowMs, nowMs + hourMs]) {
    const movedMs = Math.max(...stamps.map((stampedMs) => Math.abs(changedMs(remote, stampedMs, atMs))))
    const offMs = offBy(remote, clock, atMs)
    const boundMs = errorAt(clock, atMs)
    if (offMs > boundMs + movedMs + toleranceMs) {
      return wrong(
        `${offMs} ms off, bound ${boundMs} ms, ${used.length} runs, the clock was set by ${movedMs} ms`,
      )
    }
  }
  const isWithin = offBy(remote, clock, nowMs) <= errorAt(clock, nowMs) + toleranceMs
  // A clock that drifts this much appears to have steps even without any.
  if (remote.beyond) return { kind: isWithin ? 'held' : 'beyond_drift' }
  const fault = faultOfSteps(remote, witnesses, used, clock)
  if (fault !== null) return wrong(fault)
  const shown = remote
    .stepsWithin(Math.min(...stamps), nowMs)
    .map((step) => ({ step, pairs: pairsThatShow(remote, step, used, witnesses) }))
    .filter(({ pairs }) => pairs.length > 0)
  for (const { step, pairs } of shown) {
    if (!isExcused(remote, pairs, witnesses, reread))
      return wrong(`${stepText(step)} was put before mails that it came after`)
  }
  if (isWithin) return { kind: 'held' }
  return { kind: shown.length > 0 ? 'under_way' : 'unnoticed_step' }
}

const wrong = (what: string): ClockVerdict => ({ kind: 'wrong', what })
const stepText = ({ byMs, atMs }: Step): string => `a step of ${byMs} ms at ${new Date(atMs).toISOString()}`
const offBy = (remote: RemoteTruth, clock: RemoteClock, atMs: number): number =>
  Math.abs(remote.aheadMs(atMs) - clock.offset_ms)

/**
 * The total of the steps between two moments, in either order. Includes the drift if that exceeds the limit.
 */
function changedMs(remote: RemoteTruth, fromMs: number, toMs: number): number {
  if (remote.beyond) return remote.aheadMs(toMs) - remote.aheadMs(fromMs)
  if (toMs < fromMs) return -changedMs(remote, toMs, fromMs)
  return remote.stepsWithin(fromMs, toMs).reduce((sum, { byMs }) => sum + byMs, 0)
}

/**
 * Finds a reported step that did not happen or had another size or direction, runs left out without a step,
 * and runs in use that contradict each other.
 */
function faultOfSteps(
  remote: RemoteTruth,
  witnesses: readonly Witness[],
  used: readonly Witness[],
  { step_ms: toldMs }: RemoteClock,
): string | null {
  const left = witnesses.filter((witness) => !used.includes(witness))
  if (toldMs === null && left.length > 0) return 'runs were left out without a step'
  if (toldMs !== null) {
    const isSoLarge = (setMs: number): boolean =>
      setMs !== 0 && setMs / Math.sign(toldMs) >= Math.abs(toldMs) - toleranceMs
    const isTrue = left.some((old) =>
      witnesses.some(
        (newer) =>
          toldReturnMs(newer) >= toldReturnMs(old) &&
          isSoLarge(changedMs(remote, old.stampedMs, newer.stampedMs)),
      ),
    )
    if (!isTrue) return `a step of ${toldMs} ms that was none`
  }
  const room = used.every((a, index) => used.slice(index + 1).every((b) => !mustContradict(remote, a, b)))
  return room ? null : 'a step was not noticed, though there is no room for it'
}

type Pair = readonly [Witness, Witness]

/**
 * Pairs of messages with only this step between them: one in use, and one that no single offset can reconcile
 * with it.
 */
const pairsThatShow = (
  remote: RemoteTruth,
  step: Step,
  used: readonly Witness[],
  witnesses: readonly Witness[],
): Pair[] =>
  used.flatMap((a) =>
    witnesses
      .filter((b) => isOnly(remote, step, a.stampedMs, b.stampedMs) && mustContradict(remote, a, b))
      .map((b): Pair => [a, b]),
  )

/**
 * Whether messages in transit during the step hide it: one lies between the newest run and the older one of
 * each pair, and without all such messages the estimate is correct.
 */
function isExcused(
  remote: RemoteTruth,
  pairs: readonly Pair[],
  witnesses: readonly Witness[],
  reread: Reread,
): boolean {
  const isHidden = (pair: Pair): boolean => {
    const fromMs = Math.min(...pair.map(toldReturnMs))
    return (
      overtaken(
        remote,
        witnesses.filter((witness) => toldReturnMs(witness) >= fromMs),
      ).length > 0
    )
  }
  if (!pairs.every(isHidden)) return false
  const late = overtaken(remote, witnesses)
  const rest = witnesses.filter((witness) => !late.includes(witness))
  const clock = reread(rest)
  return clock !== null && evaluateClock(remote, rest, clock, reread).kind !== 'wrong'
}

/**
 * Messages that were timestamped before a step but, by the reported times, returned no earlier than one
 * timestamped after it.
 */
const overtaken = (remote: RemoteTruth, witnesses: readonly Witness[]): Witness[] =>
  witnesses.filter((late) =>
    witnesses.some(
      (other) =>
        remote.stepsWithin(late.stampedMs, other.stampedMs).length > 0 &&
        toldReturnMs(late) >= toldReturnMs(other),
    ),
  )

const toldReturnMs = ({ run }: Witness): number => run.sent_ms + run.transit_ms

/** Whether the clock changed more between two timestamps than the real transit times and errors explain. */
function mustContradict(remote: RemoteTruth, a: Witness, b: Witness): boolean {
  const [older, newer] = a.stampedMs <= b.stampedMs ? [a, b] : [b, a]
  const stepMs = remote.aheadMs(newer.stampedMs) - remote.aheadMs(older.stampedMs)
  const [low, high] = stepMs > 0 ? [older, newer] : [newer, older]
  const waysMs = low.stampedMs - low.sentMs + (high.returnedMs - high.stampedMs)
  // The error in the reported start of one message and end of the other. The reported error bounds allow for
  // it, and it may have either sign: an end is also wrong if the probe's clock was stepped before the last
  // byte left.
  const wrongMs = toldReturnMs(high) - high.returnedMs - (low.run.sent_ms - low.sentMs)
  const spanMs = Math.max(a.returnedMs, b.returnedMs) - Math.min(a.sentMs, b.sentMs)
  const driftsMs = (2 * allowedPpm * spanMs) / 1e6
  return Math.abs(stepMs) > waysMs + wrongMs + a.run.error_ms + b.run.error_ms + 2 * driftsMs + roundingMs
}

const isOnly = (remote: RemoteTruth, step: Step, aMs: number, bMs: number): boolean => {
  const [found, more] = remote.stepsWithin(Math.min(aMs, bMs), Math.max(aMs, bMs))
  return found === step && more === undefined
}
