/**
 * node test/sim/loss-goals.ts [--runs N]
 *
 * Measures how soon a Quick monitor reports independent losses, and how often chance opens a warning. Prints
 * the table in docs/internals/measurements.md.
 */
import { parseArgs } from 'node:util'
import { dayMs, hourMs, minuteMs } from '../../common/durations.ts'
import type { MonitorRules } from '../../coordinator/core/evaluation/evidence.ts'
import { losingSinceMs, messagesConsidered } from '../../coordinator/core/loss/pattern.ts'
import { sentMessages } from '../support/evaluation/sent-messages.ts'
import { sampleTimes } from '../support/samples/sample-settings.ts'
import { Random } from './random.ts'
import type { Trouble } from './setting.ts'
import { promptWorld } from './sweep.ts'
import { World } from './world.ts'

export const quickRules = (vantages: number): MonitorRules => ({
  ...sampleTimes,
  mode: 'seed',
  overdue_s: 30,
  vantages,
  quorum: Math.min(2, vantages),
  period_s: vantages < 3 ? 300 : 1200,
})

/** A healthy world at a random point of its interval. A single location has no reference server. */
export function quickWorld(locations: number, seed: number): World {
  const random = new Random(BigInt(seed))
  const setting = { ...promptWorld(quickRules(locations)), references: locations === 1 ? 0 : 2 }
  const world = new World(setting, random)
  world.fold(setting.startMs + Math.round(random.stream('start').between(1, 2) * hourMs))
  return world
}

/** For each run that got a warning or a DOWN within the time, how long that took. */
export function reportTimesMs(locations: number, share: number, withinMs: number, runs: number): number[] {
  return Array.from({ length: runs }, (_, seed) => {
    const world = quickWorld(locations, seed)
    const fromMs = world.events.nowMs
    const loss: Trouble = { kind: 'brownout', share, fromMs, toMs: fromMs + withinMs }
    const report = () =>
      world.coordinator.losses.warnings[0] ?? world.pages.find(({ kind }) => kind === 'down')
    world.play([loss], loss.toMs, () => report() !== undefined)
    return (report()?.atMs ?? Number.POSITIVE_INFINITY) - fromMs
  }).filter((tookMs) => tookMs <= withinMs)
}

/** A follow-up, confirmations and extra tests, rounded up. */
const messagesPerLoss = 12

/** Centuries are too long to play test by test, so only the losses are drawn and given to the rule. */
export function warningsPerDecade(locations: number, share: number, years: number): number {
  const random = new Random(BigInt(locations))
  const gapMs = (quickRules(locations).period_s * 1000) / locations
  let left = ((years * 365.25 * dayMs) / gapMs) * (1 + share * messagesPerLoss)
  let warnings = 0
  let pattern = ''
  while (left > 0) {
    const arrivals = Math.floor(random.exponential(-1 / Math.log(1 - share)))
    left -= arrivals + 1
    pattern = arrivals >= messagesConsidered ? 'x' : `${pattern}${'.'.repeat(arrivals)}x`
    if (losingSinceMs(sentMessages(pattern, gapMs)) === null) continue
    warnings += 1
    pattern = ''
  }
  return (10 * warnings) / years
}

if (import.meta.main) {
  const runs = Number(parseArgs({ options: { runs: { type: 'string', default: '2000' } } }).values.runs)
  const reported = (locations: number, share: number, withinMs: number) => {
    const timesMs = reportTimesMs(locations, share, withinMs, runs).sort((a, b) => a - b)
    const medianMs = timesMs[Math.floor(runs / 2)] ?? Number.NaN
    return `${((100 * timesMs.length) / runs).toFixed(1)} %, median ${Math.round(medianMs / minuteMs)} min`
  }
  console.log(
    '| locations | 50 % reported within an hour | 10 % within a day | warnings in ten years at 0.1 % |',
  )
  console.log('|---|---|---|---|')
  for (const locations of [1, 2, 3]) {
    const byChance = warningsPerDecade(locations, 0.001, 5 * runs).toFixed(2)
    const cells = [locations, reported(locations, 0.5, hourMs), reported(locations, 0.1, dayMs), byChance]
    console.log(`| ${cells.join(' | ')} |`)
  }
}
