/** Results that wait for evaluation. The list has no such item while evaluation keeps up. */
import { formatDuration, secondMs } from '../../../../common/durations.ts'
import { evaluationDelayS } from '../../monitors/time-to-alert/detection-bound.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

export function evaluationLag({ evaluation_lag_s }: ReadinessFacts): ReadinessItem | null {
  const delayS = evaluationDelayS(evaluation_lag_s)
  if (delayS === 0) return null
  const time = (seconds: number) => formatDuration(Math.ceil(seconds) * secondMs)
  return item('evaluation_lag', 'warning', `It is ${time(evaluation_lag_s)} behind.`, {
    consequence: `Alerts can be up to ${time(delayS)} late, which each maximum time to alert includes.`,
    steps: [
      step(
        'After many monitors have failed or recovered at once, it catches up by itself. Otherwise, check ' +
          'the load of the coordinator and its database, or add a coordinator.',
      ),
    ],
  })
}
