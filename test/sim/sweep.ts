/**
 * node test/sim/sweep.ts [--step S]
 *
 * Sweeps the start of an outage over one interval, for every number of locations, quorum and mode. Prints the
 * table in docs/internals/measurements.md: the worst measured time to alert next to the formula, both without
 * the 30 s budget.
 */

import { parseArgs } from 'node:util'
import type { ConfirmationMode, MonitorRules } from '../../coordinator/core/evaluation/evidence.ts'
import {
  detectionBoundS,
  detectionBudgetS,
} from '../../coordinator/core/monitors/time-to-alert/detection-bound.ts'
import { sampleTimes } from '../support/samples/sample-settings.ts'
import { Random } from './random.ts'
import type { WorldSetting } from './setting.ts'
import { firstSlotMs, World } from './world.ts'

export type Course = Pick<MonitorRules, 'vantages' | 'quorum' | 'mode'> & Partial<MonitorRules>
export type Measured = Course & { formulaS: number; worstS: number; meanS: number; starts: number }

const modes: ConfirmationMode[] = ['seed', 'fast', 'hedged']
/** One configuration for a single location, otherwise one for each quorum and mode. */
export const courses: Course[] = [1, 2, 3, 4, 8].flatMap((vantages): Course[] => {
  if (vantages === 1) return [{ vantages, quorum: 1, mode: 'seed' }]
  return [2, 3]
    .filter((quorum) => quorum <= vantages)
    .flatMap((quorum) => modes.map((mode) => ({ vantages, quorum, mode })))
})

/** The preset Quick, and the same for servers whose replies take a minute and two. */
export const quickCourses: Course[] = [30, 120, 240].flatMap((overdue_s): Course[] => [
  { vantages: 1, quorum: 1, mode: 'seed', period_s: 300, overdue_s },
  { vantages: 2, quorum: 2, mode: 'seed', period_s: 300, overdue_s },
  { vantages: 3, quorum: 2, mode: 'seed', period_s: 900, overdue_s },
  { vantages: 3, quorum: 2, mode: 'fast', period_s: 900, overdue_s },
])

const startMs = Date.UTC(2026, 0, 1)
const prompt = { median: 5, sigma: 0 }

/**
 * A world in which everything takes 5 ms and nothing happens by chance, so that only the rule is measured.
 */
export function promptWorld(rules: MonitorRules): WorldSetting {
  return {
    startMs,
    rules,
    probes: Array.from({ length: rules.vantages }, (_, index) => ({
      id: `probe-${index}`,
      domain: { region: `region-${index}`, asn: 64501 + index, return_domain: `${index}.probe.example` },
      clock: { driftPpm: 0, aheadMs: 0, readingErrorMs: 0 },
    })),
    responder: { driftPpm: 0, aheadMs: 0 },
    references: 2,
    greylistMs: null,
    busy: false,
    pace: { dialogue: prompt, leg: prompt, link: prompt, judging: prompt, reconnect: { low: 5, high: 5 } },
    chances: { lost: 0, late: 0, doubled: 0, hiccup: 0, unacknowledged: 0 },
  }
}

/** Seconds to the alert for an outage that begins `atS` seconds after a test of the first location. */
export function detectionS(rules: MonitorRules, atS: number): number {
  const setting = promptWorld(rules)
  const world = new World(setting, new Random(1n))
  const fromMs = startMs + firstSlotMs + (rules.period_s + atS) * 1000
  world.fold(fromMs - 1000)
  world.play(
    [{ kind: 'mail', fault: 'swallowed', regions: null, fromMs, toMs: fromMs + 7_200_000 }],
    fromMs + 7_200_000,
    () => world.pages.length > 0,
  )
  const notification = world.pages.find(({ kind }) => kind === 'down')
  return notification === undefined ? Number.POSITIVE_INFINITY : (notification.atMs - fromMs) / 1000
}

export function measure(course: Course, stepS: number): Measured {
  const rules = { ...sampleTimes, ...course }
  const detections: number[] = []
  for (let atS = 0; atS < rules.period_s; atS += stepS) detections.push(detectionS(rules, atS + 0.1))
  const meanS = detections.reduce((sum, each) => sum + each, 0) / detections.length
  return {
    ...course,
    formulaS: detectionBoundS(rules) - detectionBudgetS,
    worstS: Math.max(...detections),
    meanS,
    starts: detections.length,
  }
}

const minutes = (seconds: number): string => (seconds / 60).toFixed(2)

function print(stepS: number): void {
  const rows = [...courses, ...quickCourses].map((course) => measure(course, stepS))
  console.log(
    `Outage starts ${stepS} s apart over one period; minutes, without the budget of ${detectionBudgetS} s.\n`,
  )
  console.log(
    '| vantages | quorum | mode | overdue | formula | measured worst | measured mean | difference |',
  )
  console.log('|---|---|---|---|---|---|---|---|')
  for (const { vantages, quorum, mode, overdue_s = 'off', formulaS, worstS, meanS } of rows) {
    const difference = `${(worstS - formulaS).toFixed(1)} s`
    console.log(
      `| ${vantages} | ${quorum} | ${mode} | ${overdue_s} | ${minutes(formulaS)} | ${minutes(worstS)} | ${minutes(meanS)} | ${difference} |`,
    )
  }
  process.exitCode = rows.every(({ formulaS, worstS }) => Math.abs(worstS - formulaS) <= 2) ? 0 : 1
}

if (import.meta.main) {
  const { values } = parseArgs({ options: { step: { type: 'string', default: '1' } } })
  print(Number(values.step))
}
