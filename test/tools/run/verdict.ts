/** Which failures get a second try, and what a run's last lines say. */
import { stripVTControlCharacters } from 'node:util'
import type { Ending } from './job.ts'
import type { Run } from './parts.ts'

export type Outcome = {
  /** `flaked`: it failed, and passed the second time. */
  verdict: Ending['verdict'] | 'flaked'
  /** The smallest run that repeats what has failed. */
  repeat: Run
  /** Not with random seeds, where a second try would only miss the bug. */
  mayRerun: boolean
  /** Of the first try. */
  output?: string
}

/** More failures than this are no accident. */
const rerunsMax = 3

const hasFailed = ({ verdict }: Outcome) => verdict === 'failed' || verdict === 'timed out'

/** None, unless a second try could let the whole run pass. */
export function rerunOf(outcomes: readonly Outcome[]): Outcome[] {
  const failed = outcomes.filter(hasFailed)
  const targets = failed.map(({ repeat }) => repeat.args.filter((word) => !word.startsWith('--')).length)
  const isHopeful =
    failed.every(({ verdict, mayRerun }) => verdict === 'failed' && mayRerun) &&
    // Without a file, case or row to name, the whole part would run again.
    targets.every((count) => count > 0) &&
    targets.reduce((sum, count) => sum + count, 0) <= rerunsMax
  return isHopeful ? failed : []
}

/** Its message and its place in a test. A flake is hard to repeat, and a CI may keep only the log's end. */
function firstErrorIn(output: string): string[] {
  const [, message, rest = ''] = /^\s*(\w*Error\b.*)([\s\S]*)/m.exec(stripVTControlCharacters(output)) ?? []
  const place = /test\/(?!support\/)\S+\.ts:\d+/.exec(rest)?.[0]
  return [message, place].flatMap((line) => (line === undefined ? [] : `  ${line.slice(0, 160)}`))
}

export function summaryOf(outcomes: readonly Outcome[], commandOf: (run: Run) => string) {
  const failed = outcomes.filter(hasFailed)
  const flaked = outcomes.filter(({ verdict }) => verdict === 'flaked')
  const notRun = outcomes.filter(({ verdict }) => verdict === 'not run')
  const passed = outcomes.length - failed.length - notRun.length
  const lines = [
    ...notRun.map(({ repeat }) => `Not run: ${commandOf(repeat)}`),
    ...flaked.flatMap(({ repeat, output = '' }) => [
      `FLAKE, to be fixed: ${commandOf(repeat)}`,
      ...firstErrorIn(output),
    ]),
    ...failed.map(({ repeat }) => `FAILED. To repeat it: ${commandOf(repeat)}`),
    `${passed} passed, ${failed.length} failed, ${notRun.length} skipped`,
  ]
  return { lines, isPassed: failed.length === 0 }
}
