/**
 * Whether a reading of the remote clock is right, computed from what truly happened and by none of the
 * product's rules: when each mail was really stamped, how long it really took each way, and how far the clock
 * was really ahead.
 *
 * The bound is promised only if nobody set the clock unnoticed during the span of the estimate. So an
 * estimate may be wrong if there is a step between a stamp that counts and now, but by no more than that
 * step, and only if no mail had to show it. Everything else is the product's fault.
 */
import { hourMs } from '../../common/durations.ts'
import { errorAt, type LegRun, type RemoteClock } from '../../coordinator/core/history/legs.ts'
import type { Passage, RemoteTruth, Step } from './remote-clock-world.ts'

/** A mail that the estimate could use: what truly happened, and what was reported. */
export type Witness = Passage & { run: LegRun }

/** What the product would say if only these mails had come back. */
export type Reread = (witnesses: readonly Witness[]) => RemoteClock | null

/**
 * `held`: the true offset is within the bound. Otherwise there may be an excuse: `unnoticed_step`: the clock
 * was set since a stamp that counts, and nothing contradicts it · `under_way`: it was set, and a mail that
 * was under way meanwhile was taken for newer than one stamped after it; without such mails the step is
 * noticed · `beyond_drift`: the clock drifts beyond all bounds. `wrong`: there is no excuse, or the product
 * saw a step that was none, or missed one that it had to see.
 */
export type ClockVerdict =
  | { kind: 'held' | 'unnoticed_step' | 'under_way' | 'beyond_drift' }
  | { kind: 'wrong'; what: string }

/** The drift that the promise allows for. */
const allowedPpm = 50
/** Times are whole milliseconds, rounded down: a stamp, a start, an arrival. */
const roundingMs = 4
const toleranceMs = 0.01

/** `witnesses`: every mail in the window whose probe knows its own clock. */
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
    const [offMs, boundMs] = [offBy(remote, clock, atMs), errorAt(clock, atMs)]
    if (offMs > boundMs + movedMs + toleranceMs) {
      return wrong(
        `${offMs} ms off, bound ${boundMs} ms, ${used.length} runs, the clock was set by ${movedMs} ms`,
      )
    }
  }
  const isWithin = offBy(remote, clock, nowMs) <= errorAt(clock, nowMs) + toleranceMs
  // A clock that drifts so much seems to have steps where it has none.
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
 * By how much the clock was set between two moments, also backwards in time. If it drifts beyond all bounds,
 * that is included.
 */
function changedMs(remote: RemoteTruth, fromMs: number, toMs: number): number {
  if (remote.beyond) return remote.aheadMs(toMs) - remote.aheadMs(fromMs)
  if (toMs < fromMs) return -changedMs(remote, toMs, fromMs)
  return remote.stepsWithin(fromMs, toMs).reduce((sum, { byMs }) => sum + byMs, 0)
}

/**
 * A reported step that was none, or had another size or direction between two mails as they came back; runs
 * left out without a step; runs that count although they contradict each other.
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
 * Pairs with this step, and no other, between them: a mail that counts, and one that no single offset can
 * reconcile with it.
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
 * The step is hidden by mails that were under way over it: there is one between the newest run and the older
 * one of each pair, and without all such mails the same rules make no mistake.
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
 * Mails that were stamped before a step, but came back, by the reported times, no earlier than one that was
 * stamped after it.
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

/** Between the two stamps the clock changed by more than the true ways and errors can explain. */
function mustContradict(remote: RemoteTruth, a: Witness, b: Witness): boolean {
  const [older, newer] = a.stampedMs <= b.stampedMs ? [a, b] : [b, a]
  const stepMs = remote.aheadMs(newer.stampedMs) - remote.aheadMs(older.stampedMs)
  const [low, high] = stepMs > 0 ? [older, newer] : [newer, older]
  const waysMs = low.stampedMs - low.sentMs + (high.returnedMs - high.stampedMs)
  // How wrong the reported start of one way and end of the other are. The reported errors allow for this, and
  // it may act in either direction: an end is also wrong if the probe's clock was set before the last byte
  // left.
  const wrongMs = toldReturnMs(high) - high.returnedMs - (low.run.sent_ms - low.sentMs)
  const spanMs = Math.max(a.returnedMs, b.returnedMs) - Math.min(a.sentMs, b.sentMs)
  const driftsMs = (2 * allowedPpm * spanMs) / 1e6
  return Math.abs(stepMs) > waysMs + wrongMs + a.run.error_ms + b.run.error_ms + 2 * driftsMs + roundingMs
}

const isOnly = (remote: RemoteTruth, step: Step, aMs: number, bMs: number): boolean => {
  const [found, more] = remote.stepsWithin(Math.min(aMs, bMs), Math.max(aMs, bMs))
  return found === step && more === undefined
}
