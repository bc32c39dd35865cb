/** Chooses the failures of a run, and evaluates the recovery from each. */

import type { Random } from '../../sim/random.ts'
import type { Fault } from '../kills/checks.ts'
import { spread } from '../kills/figures.ts'

const lossesOfPrimary = [
  'primary killed',
  'primary cut off from everybody',
  // The coordinators can still reach the primary, which accepts their writes but cannot commit them.
  'primary cut off from its standbys',
] as const
const kinds = [...lossesOfPrimary, 'switchover', 'coordinator killed'] as const

export type Failure = {
  kind: (typeof kinds)[number]
  /** From the first alert of an incident to the failure. */
  afterMs: number
  coordinator: 'a' | 'b'
}

/** Each kind occurs once in five failures. The first is a failover, so that even a run of one includes it. */
export function drawFailures(random: Random, count: number): Failure[] {
  let left: Failure['kind'][] = []
  return Array.from({ length: count }, (_, index) => {
    if (left.length === 0) left = [...kinds]
    const kind = random.pick(index === 0 ? lossesOfPrimary : left)
    left = left.filter((other) => other !== kind)
    // Mostly early, while the alert is still being recorded as sent.
    return { kind, afterMs: 3_000 * random.next() ** 4, coordinator: random.pick(['a', 'b'] as const) }
  })
}

export type Recovery = {
  kind: Failure['kind']
  /** From the failure to a new primary; 0 if the primary stayed. */
  primaryMs: number
  /** From the new primary until both coordinators are ready, and until a result is acknowledged. */
  readyMs: number
  resultMs: number
  /** From the new primary, or the alert's due time if later, until the next alert is sent. */
  alertMs: number
}

const resumeMsMax = 30_000

export const lateRecoveries = (recoveries: readonly Recovery[]): Fault[] =>
  recoveries.flatMap((recovery, index) =>
    (['readyMs', 'resultMs', 'alertMs'] as const)
      .filter((figure) => recovery[figure] > resumeMsMax)
      .map((figure) => ({
        check: 'work resumed late',
        what: `failure ${index + 1} (${recovery.kind}): ${figure} is ${recovery[figure]}`,
      })),
  )

export const recoveryFigures = (recoveries: readonly Recovery[]) =>
  Object.fromEntries(
    [...Map.groupBy(recoveries, ({ kind }) => kind)].map(([kind, some]) => [
      kind,
      {
        new_primary_ms: spread(some.map(({ primaryMs }) => primaryMs)),
        ready_ms: spread(some.map(({ readyMs }) => readyMs)),
        result_ms: spread(some.map(({ resultMs }) => resultMs)),
        alert_ms: spread(some.map(({ alertMs }) => alertMs)),
      },
    ]),
  )
