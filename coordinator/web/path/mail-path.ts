/** Combines the monitors of a domain into the state of each step of its mail's path. Pure. */
import type { Position } from '../../core/incidents/by-test.ts'
import { isDelivery, type PathStep, steps, stepsOf } from '../../core/incidents/steps.ts'
import type { Monitor } from '../api/resources.ts'
import { statusOf } from '../text/verdicts.ts'

/**
 * Where monitors disagree about a step, the first of these applies. Another monitor's pass does not make a
 * step green that a failed message is not known to have passed.
 */
const states = [
  'failed',
  'failing',
  'suspect',
  'unreached',
  'unseen',
  'awaited',
  'working',
  'unknown',
  'paused',
  'untested',
] as const
export type StepState = (typeof states)[number]

/** Where a monitor's mail stops. `text` and `response` say why, by its incident or else by its last test. */
export type Failure = Pick<Position, 'suspects' | 'passed'> & {
  text: string
  response: string | null
  is_incident?: true
  needs_responder?: boolean
}
export type ShownStep = { name: PathStep; state: StepState; monitor?: Monitor; failure?: Failure }

export const isPassing = (monitor: Monitor): boolean => ['up', 'slow'].includes(statusOf(monitor))

/**
 * `failures`: each location's latest, oldest first. One that agrees with the incident's `outcome` goes first,
 * because behind a relay the same outage shows later, and only as a timeout.
 */
export const failureToShow = <Result extends { outcome: string }>(
  failures: readonly Result[],
  outcome: string | null | undefined,
): Result | undefined => failures.findLast((result) => result.outcome === outcome) ?? failures.at(-1)

/** These are left out unless a monitor tests them. */
const optionalSteps: readonly PathStep[] = ['relay', 'forward', 'pop3']
/** A forward takes their place. */
const stepsOfReply: readonly PathStep[] = ['mailbox', 'responder', 'reply']

/** `failureOf` is asked for each monitor that runs and does not pass. */
export function mailPath(
  monitors: readonly Monitor[],
  failureOf: (monitor: Monitor) => Failure | undefined,
): ShownStep[] {
  const ranked = monitors
    .flatMap((monitor) => stepsSeenBy(monitor, failureOf))
    .toSorted((a, b) => states.indexOf(a.state) - states.indexOf(b.state))
  const hasForward = monitors.some(({ kind }) => kind === 'forward')
  const optional = [...optionalSteps, ...(hasForward ? stepsOfReply : [])]
  return steps
    .map((name): ShownStep => ranked.find((step) => step.name === name) ?? { name, state: 'untested' })
    .filter(({ name, state }) => !optional.includes(name) || state !== 'untested')
}

function stepsSeenBy(monitor: Monitor, failureOf: (monitor: Monitor) => Failure | undefined): ShownStep[] {
  const failure = monitor.pause || isPassing(monitor) ? undefined : failureOf(monitor)
  const { suspects = [], passed = [] } = failure ?? {}
  const isRelayed = monitor.verdicts.some(({ relay }) => relay !== null) || suspects.includes('relay')
  const tested = stepsOf(monitor, isRelayed)
  // That a fixed host has an address says nothing about the domain's records.
  const proven = tested.filter((name) => name !== 'dns' || monitor.target.host === undefined)
  const names = steps.filter(
    (name) => proven.includes(name) || (['dns', 'mailbox'].includes(name) && suspects.includes(name)),
  )
  const all = (state: StepState) => names.map((name) => ({ name, state, monitor }))
  if (monitor.pause) return all('paused')
  const [first] = suspects
  if (failure === undefined || first === undefined) {
    const rest = isPassing(monitor) ? 'working' : 'unknown'
    const isOverdue = monitor.verdicts.some(({ overdue_since }) => overdue_since !== null)
    if (!isOverdue && !monitor.current_failure) return all(rest)
    return names.map((name) => ({ name, state: isDelivery(name) ? 'awaited' : rest, monitor }))
  }
  const state = suspects.length > 1 ? 'suspect' : monitor.decision === 'down' ? 'failed' : 'failing'
  return names.map((name, index) => {
    if (suspects.includes(name)) return { name, state, monitor, failure }
    if (passed.includes(name)) return { name, state: 'working', monitor }
    if (!isDelivery(name) || !isDelivery(first)) return { name, state: 'unknown', monitor }
    if (index < names.indexOf(first)) return { name, state: 'unseen', monitor }
    return { name, state: 'unreached', monitor }
  })
}
