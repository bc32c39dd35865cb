/** Combines the monitors of a domain into the state of each step of its mail's path. Pure. */
import type { Monitor } from '../api/resources.ts'
import { statusOf } from '../text/verdicts.ts'
import { accessSteps, deliverySteps, type Failure, type StepName, stepsOf, suspectsOf } from './steps.ts'

/** Where monitors disagree about a step, the first of these applies. */
const states = [
  'failed',
  'failing',
  'suspect',
  'working',
  'unreached',
  'unknown',
  'paused',
  'untested',
] as const
export type StepState = (typeof states)[number]
export type Step = { name: StepName; state: StepState; monitor?: Monitor; failure?: Failure }

export const isPassing = (monitor: Monitor): boolean => ['up', 'slow'].includes(statusOf(monitor))

/** `failureOf` is asked for each monitor that runs and does not pass. */
export function mailPath(
  monitors: readonly Monitor[],
  failureOf: (monitor: Monitor) => Failure | undefined,
): Step[] {
  const seen = monitors.flatMap((monitor) => stepsSeenBy(monitor, failureOf))
  const has = (name: StepName, state: StepState) =>
    seen.some((step) => step.name === name && step.state === state)
  const narrowed = seen.map((step): Step => {
    if (step.state !== 'suspect') return step
    const suspects = seen.filter(({ monitor, state }) => monitor === step.monitor && state === 'suspect')
    const isExplained = suspects.some(({ name }) => has(name, 'failed'))
    // Another monitor clears a step, unless that would leave the failure without any.
    const isCleared = has(step.name, 'working') && suspects.some(({ name }) => !has(name, 'working'))
    return isExplained || isCleared ? { name: step.name, state: 'unreached' } : step
  })
  const ranked = narrowed.toSorted((a, b) => states.indexOf(a.state) - states.indexOf(b.state))
  return [...deliverySteps, ...accessSteps]
    .map((name): Step => ranked.find((step) => step.name === name) ?? { name, state: 'untested' })
    .filter(({ name, state }) => name !== 'POP3' || state !== 'untested')
}

export const isDelivery = (name: StepName | undefined): boolean => deliverySteps.some((step) => step === name)

function stepsSeenBy(monitor: Monitor, failureOf: (monitor: Monitor) => Failure | undefined): Step[] {
  const names = stepsOf(monitor)
  const all = (state: StepState) => names.map((name) => ({ name, state, monitor }))
  if (monitor.pause) return all('paused')
  if (isPassing(monitor)) return all('working')
  const failure = failureOf(monitor)
  const suspects = failure ? suspectsOf(monitor, failure) : []
  const [first] = suspects
  if (failure === undefined || first === undefined) return all('unknown')
  const state = suspects.length > 1 ? 'suspect' : monitor.decision === 'down' ? 'failed' : 'failing'
  return names.map((name, index) => {
    if (suspects.includes(name)) return { name, state, monitor, failure }
    if (!isDelivery(name) || !isDelivery(first)) return { name, state: 'unknown', monitor }
    return { name, state: index < names.indexOf(first) ? 'working' : 'unreached', monitor }
  })
}
