/** Decides whether a failure is the customer's or ours, from the states of the steps that it depends on. */
import type { StepSource, StepState } from './steps.ts'

/**
 * `if_repeated`: a second failed test stands in for the missing evidence. `unproven`: it does not count, but
 * may be real. `void`: a known fault of the probe explains it.
 */
export type FailureWeight = 'counts' | 'if_repeated' | 'unproven' | 'void'

export type Leeway = {
  /** Independent locations get the same answer, so failures at other servers do not speak against a probe. */
  locations_agree?: boolean
  /** No other location has to agree, and no reference server could supply the evidence. */
  may_repeat?: boolean
  /** The start of the location's last pass before this test. */
  passed_ms?: number | null
}

/** The operator is told of these as faults of the probe. */
const faults: readonly StepSource[] = ['impairment', 'contradiction']

/** How much a failure counts, given the state of the probe's own steps. */
export function weighFailure(found: readonly StepState[], leeway: Leeway = {}): FailureWeight {
  const { locations_agree, may_repeat, passed_ms } = leeway
  const steps = found.filter(
    ({ cleared_from_ms: fromMs }) => fromMs === undefined || (passed_ms ?? 0) <= fromMs,
  )
  if (steps.some(({ state, source }) => state === 'broken' && faults.includes(source))) return 'void'
  const has = (wanted: StepState['state']) =>
    steps.some(({ state, if_alone }) => state === wanted || (if_alone === wanted && !isCleared))
  const isCleared = locations_agree === true && allWork(steps)
  if (has('broken')) return 'unproven'
  if (has('unknown')) return may_repeat ? 'if_repeated' : 'unproven'
  return 'counts'
}

export const allWork = (steps: readonly StepState[]): boolean => steps.every(({ state }) => state === 'works')

/** Something points to the probe, as opposed to a mere lack of evidence. */
export const pointsToProbe = (steps: readonly StepState[]): boolean =>
  steps.some(({ state, if_alone }) => state === 'broken' || if_alone !== undefined)

/** A faulty probe passes again as soon as it recovers, so a look at the past uses no later evidence. */
export const asKnownAtTheTime = (steps: readonly StepState[]): StepState[] =>
  steps.map((found) => (found.is_later ? { ...found, state: 'unknown', source: 'none' } : found))
