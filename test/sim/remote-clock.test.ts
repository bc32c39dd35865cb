/**
 * Runs the remote clock estimator with fixed seeds, and checks that its oracle detects a broken estimator.
 */
import { describe, expect, it, test } from 'vitest'
import { minuteMs } from '../../common/durations.ts'
import {
  estimateRemoteClock,
  type LegsReading,
  type RemoteClock,
  readLegs,
} from '../../coordinator/core/history/legs.ts'
import { Random } from './random.ts'
import { type ClockCounts, type ClockOptions, simulateRemoteClock } from './remote-clock.ts'
import { evaluateClock, type Reread, type Witness } from './remote-clock-oracle.ts'
import { RemoteTruth } from './remote-clock-world.ts'

const startMs = Date.UTC(2026, 0, 1)
const years = 0.25

function play(seeds: number, options: ClockOptions = {}): ClockCounts & { faults: string[] } {
  const counts = { checked: 0, afterUnnoticedStep: 0, stepUnderWay: 0, beyondDrift: 0 }
  const faults: string[] = []
  for (let seed = 1n; seed <= seeds; seed++) {
    const report = simulateRemoteClock(new Random(seed).stream('remote clock'), startMs, years, options)
    for (const key of ['checked', 'afterUnnoticedStep', 'stepUnderWay', 'beyondDrift'] as const)
      counts[key] += report[key]
    faults.push(
      ...report.violations.map(
        ({ what }) => `${what}; npm run sim -- --seed ${seed} --seeds 1 --years ${years} --log`,
      ),
    )
  }
  return { ...counts, faults }
}

describe('the remote clock', () => {
  test('is within its bound after every reply, and every contradicting step is detected', () => {
    const { checked, afterUnnoticedStep, stepUnderWay, beyondDrift, faults } = play(60)
    expect(faults).toEqual([])
    expect(checked).toBeGreaterThan(5000)
    // The excused cases occur, but rarely.
    expect(afterUnnoticedStep).toBeGreaterThan(20)
    expect(afterUnnoticedStep / checked).toBeLessThan(0.03)
    expect(stepUnderWay).toBeGreaterThan(10)
    expect(stepUnderWay / checked).toBeLessThan(0.01)
    expect(beyondDrift / checked).toBeLessThan(0.1)
  })
})

const withClock = (change: (clock: RemoteClock) => RemoteClock): typeof readLegs => {
  return (runs, nowMs): LegsReading => {
    const reading = readLegs(runs, nowMs)
    return { ...reading, clock: reading.clock === null ? null : change(reading.clock) }
  }
}

describe('the oracle catches a broken estimator', () => {
  it.each<[string, typeof readLegs]>([
    [
      'whose bound is a tenth too narrow',
      withClock((clock) => ({ ...clock, error_ms: clock.error_ms * 0.9 })),
    ],
    [
      'that is off by more than its bound',
      withClock((clock) => ({ ...clock, offset_ms: clock.offset_ms + 1.1 * clock.error_ms })),
    ],
    ['that keeps quiet about steps', withClock((clock) => ({ ...clock, step_ms: null }))],
    [
      'that has the direction of a step wrong',
      withClock((clock) => ({ ...clock, step_ms: clock.step_ms && -clock.step_ms })),
    ],
    [
      'that makes steps larger',
      withClock((clock) => ({ ...clock, step_ms: clock.step_ms && 3 * clock.step_ms })),
    ],
    [
      'that passes over the newest run',
      (runs, nowMs) => readLegs(runs.length > 1 ? runs.slice(0, -1) : runs, nowMs),
    ],
    ['that reports nothing', (_, nowMs) => readLegs([], nowMs)],
    [
      'that lets runs count from before a step',
      (runs, nowMs) => {
        const reading = readLegs(runs, nowMs)
        const ids = new Set(runs.filter((run) => run.error_ms <= 1000 && !run.assumed).map(({ id }) => id))
        return { ...reading, clock: reading.clock && { ...reading.clock, run_ids: ids } }
      },
    ],
  ])('%s', (_, read) => {
    expect(play(4, { read }).faults.length).toBeGreaterThan(0)
  })
})

describe('what the oracle excuses', () => {
  const reread: Reread = (witnesses) => estimateRemoteClock(witnesses.map(({ run }) => run))
  /** The oracle's verdict on the estimate from these messages, with `change` applied to it. */
  const evaluate = (
    remote: RemoteTruth,
    witnesses: readonly Witness[],
    change: Partial<RemoteClock> = {},
  ) => {
    const clock = reread(witnesses)
    if (clock === null) throw new Error('nothing is told')
    return evaluateClock(remote, witnesses, { ...clock, ...change }, reread).kind
  }
  const still = new RemoteTruth(0, [], [])
  const setAtMin = (...steps: [min: number, byMs: number][]) =>
    new RemoteTruth(
      0,
      [],
      steps.map(([min, byMs]) => ({ atMs: startMs + min * minuteMs, byMs })),
    )
  const mail = (remote: RemoteTruth, id: string, sentMin: number, outMs: number, backMs: number): Witness => {
    const sentMs = startMs + sentMin * minuteMs
    const stampedMs = sentMs + outMs
    const returnedMs = sentMs + outMs + backMs
    const stamp_ms = Math.floor(stampedMs + remote.aheadMs(stampedMs))
    const run = { id, sent_ms: sentMs, transit_ms: outMs + backMs, stamp_ms, error_ms: 2, assumed: false }
    const test = {
      id,
      started_at: sentMs,
      sent_at: sentMs,
      returned_at: returnedMs,
      rtt_ms: outMs + backMs,
      stamp_at: stamp_ms,
    }
    return {
      id,
      sentMs,
      stampedMs,
      returnedMs,
      test: { ...test, clock_offset_ms: 0, clock_error_ms: 2 },
      run,
    }
  }

  it('nothing, if the clock was never stepped', () => {
    const mails = [
      mail(still, 'a', 0, 100, 100),
      mail(still, 'held', 0, 100, 20 * minuteMs),
      mail(still, 'b', 10, 100, 100),
    ]
    expect(evaluate(still, mails)).toBe('held')
    expect(evaluate(still, mails, { offset_ms: 200 })).toBe('wrong')
    expect(evaluate(still, mails, { step_ms: 5 })).toBe('wrong')
  })

  it('a step that fits within the transit times, but only up to its size', () => {
    const remote = setAtMin([5, 5000])
    const mails = [mail(remote, 'a', 0, 3000, 3000), mail(remote, 'b', 10, 3000, 3000)]
    expect(evaluate(remote, mails)).toBe('unnoticed_step')
    expect(evaluate(remote, mails, { offset_ms: -3000 })).toBe('wrong')
  })

  it('no step that exceeds the transit times', () => {
    const remote = setAtMin([5, 6500])
    const mails = [mail(remote, 'a', 0, 3000, 3000), mail(remote, 'b', 10, 3000, 3000)]
    expect(evaluate(remote, mails)).toBe('held')
    expect(evaluate(remote, mails, { run_ids: new Set(['a', 'b']), step_ms: null })).toBe('wrong')
    expect(evaluate(remote, mails, { run_ids: new Set(['a']), offset_ms: 0 })).toBe('wrong')
  })

  // After a step back, the dialogue seems shorter and the transit longer. The reported error grows by the
  // size of the step, in either direction.
  const setDuringDialogue = (from: Witness, byMs: number): Witness => {
    const { run } = from
    return {
      ...from,
      run: { ...run, transit_ms: run.transit_ms - byMs, error_ms: run.error_ms + Math.abs(byMs) },
    }
  }

  it.each([
    ['hides a step where it was set back', -300, 10, 600],
    ['hides none that is larger than its ways, its error and what it was set by', -300, 10, 650],
    ['that was set forward leaves as much less room', 300, 400, 450],
  ])('a probe whose clock was stepped before the last byte left: %s', (_, probeSetMs, backMs, stepMs) => {
    const remote = setAtMin([5, stepMs])
    const mails = [
      mail(remote, 'a', 4.9, 10, 10),
      setDuringDialogue(mail(remote, 'b', 5.1, 10, backMs), probeSetMs),
    ]
    const room = stepMs === 600
    expect(evaluate(remote, mails)).toBe(room ? 'unnoticed_step' : 'held')
    const told = evaluate(remote, mails, { run_ids: new Set(['a', 'b']), step_ms: null })
    expect(told).toBe(room ? 'unnoticed_step' : 'wrong')
  })

  it('a message in transit during the step that returns after one timestamped later', () => {
    const remote = setAtMin([5, 60_000])
    const mails = [mail(remote, 'held', 0, 100, 10 * minuteMs), mail(remote, 'quick', 6, 10, 10)]
    expect(evaluate(remote, mails)).toBe('under_way')
    // It hides that step, but excuses neither a larger error nor a wrong estimate without that message.
    expect(evaluate(remote, mails, { offset_ms: -10 * minuteMs })).toBe('wrong')
    const clock = reread(mails)
    expect(clock && evaluateClock(remote, mails, clock, () => clock).kind).toBe('wrong')
    const later = [...mails, mail(remote, 'next', 20, 10, 10)]
    expect(evaluate(remote, later)).toBe('held')
  })

  it('no message in transit during one step, if it returned before those that reveal another', () => {
    const remote = setAtMin([5, 120_000], [60, 120_000])
    const mails = [
      mail(remote, 'overtaken', 4.99, 100, 1.5 * minuteMs),
      mail(remote, 'quick', 6, 10, 10),
      mail(remote, 'before', 50, 100, 100),
      mail(remote, 'after', 70, 100, 100),
    ]
    expect(evaluate(remote, mails)).toBe('held')
    expect(
      evaluate(remote, mails, {
        run_ids: new Set(['before']),
        at_ms: startMs + 70 * minuteMs,
        offset_ms: 120_000,
      }),
    ).toBe('wrong')
  })
})
