/** The queue of monitors that are due for evaluation. */
import { announceAll } from '../../store/db/announce.ts'
import { type OfMonitor, planOnce, preferIndexes } from '../../store/db/batch.ts'
import {
  claimMonitors,
  findMonitorKeys,
  monitorsToEvaluate,
  showAsUnevaluated,
} from '../../store/evaluation/evaluation-queue.ts'
import type { DatabaseContext } from '../context.ts'
import type { Queue } from '../queues/queue.ts'
import { evaluateMonitors } from './evaluate.ts'
import { EvaluationRounds } from './rounds.ts'

/** The queue declares no `share`, because its rounds give every customer a turn. */
export function evaluationQueue({ database: { system }, precedence }: DatabaseContext): Queue<OfMonitor> {
  const rounds = new EvaluationRounds()
  return {
    rows: monitorsToEvaluate,
    title: 'Evaluation',
    lanes: () => 2,
    urgent: { channel: 'judge', worker: 'evaluation' },
    async prepare() {
      await precedence?.giveWay()
      await rounds.refill(system)
      return !rounds.isEmpty
    },
    async claim(sql, { only }) {
      await Promise.all([preferIndexes(sql), planOnce(sql)])
      if (only !== null) return await claimMonitors(sql, await findMonitorKeys(sql, only))
      while (!rounds.isEmpty) {
        const claimed = await claimMonitors(sql, rounds.take())
        if (claimed.length > 0) return claimed
      }
      return []
    },
    keyOf: ({ monitor_id }) => monitor_id,
    handle: evaluateMonitors,
    async onRepeatedFailure(id) {
      const changed = await showAsUnevaluated(system, id)
      await announceAll(
        system,
        'live',
        changed.map(({ customer_id }) => ({ kind: 'monitor', customer_id, id })),
      )
    },
  }
}
