/** Text on a monitor's locations: which fail, and whether too few are working. */
import { listed } from '../../core/operations/readiness/item.ts'
import { asSentence } from '../api/problem.ts'
import type { Monitor, Verdict } from '../api/resources.ts'
import { byStart, courseOf, isRunning, type ShownTest } from '../charts/shown-tests.ts'
import { verdictReason } from './reasons.ts'
import { testMark } from './tests.ts'
import { type Mark, statusMark, verdictMark } from './verdicts.ts'

/** With a single location, nothing is shown by location. */
export const hasLocations = ({ vantages, verdicts }: Monitor): boolean => vantages > 1 && verdicts.length > 1

const namedMax = 3

/** `Sydney, Oregon and 4 more`, where space is short. */
export const fewNames = (names: readonly string[]): string =>
  listed(
    names.length > namedMax
      ? [...names.slice(0, namedMax - 1), `${names.length - namedMax + 1} more`]
      : names,
  )

/** For a monitor or a domain. */
export function failingFromMark({ failing_regions: regions }: Pick<Monitor, 'failing_regions'>): Mark | null {
  if (regions.length === 0) return null
  const meaning = `Tests fail from ${listed(regions)}.`
  return { tone: 'warn', shape: 'alert', word: `Failing from ${fewNames(regions)}`, meaning }
}

/** The test that says how a location is doing: one that is being turned away, or else its newest. */
export function tellingTest<Test extends ShownTest>(tests: readonly Test[]): Test | undefined {
  const inOrder = tests.toSorted(byStart)
  const failing = inOrder.find((test) => courseOf(test) === 'failing')
  const ended = inOrder.findLast((test) => !isRunning(test))
  // That the next test is under way does not make up for a failure.
  return failing ?? (ended && courseOf(ended) === 'failed' ? ended : inOrder.at(-1))
}

/** A location that is not assigned has no verdict. `test` is its `tellingTest`. */
export function locationMark({ kind, pause }: Monitor, verdict: Verdict | undefined, test?: ShownTest): Mark {
  if (pause) return { ...statusMark('paused'), word: 'paused' }
  if (verdict === undefined)
    return {
      tone: 'idle',
      shape: 'dash',
      word: 'not assigned',
      meaning: 'It does not test this monitor now.',
    }
  if (verdict.offline)
    return { ...verdictMark('no_data'), word: 'offline', meaning: 'Its probe does not report.' }
  const mark = verdictMark(verdict.verdict, kind)
  // A failure is reported before the coordinator knows whether it counts.
  if (test && verdict.verdict !== 'abstain' && (verdict.reason !== 'stale' || isRunning(test)))
    return testMark(test, kind)
  return verdict.reason === null
    ? mark
    : { ...mark, meaning: asSentence(verdictReason(verdict.reason, kind)) }
}

/** A paused or pending monitor is described by its settings. */
export const locationsNow = ({ pause, decision, verdicts, vantages, working_vantages }: Monitor): number => {
  if (pause !== null) return vantages
  return Math.min(vantages, decision === 'pending' ? verdicts.length || vantages : working_vantages)
}

/** Null if all locations work, or none does: then the status says so. */
export function fewerLocationsMark(monitor: Monitor): Mark | null {
  const { vantages, quorum } = monitor
  const working = locationsNow(monitor)
  if (working === vantages || working === 0) return null
  return {
    tone: 'warn',
    shape: 'alert',
    word: `${working} of ${vantages} locations`,
    meaning:
      working < quorum
        ? 'Too few are working to confirm an outage, so it would be reported as MAYBE DOWN.'
        : 'The others are not testing it, so an alert may take longer.',
  }
}
