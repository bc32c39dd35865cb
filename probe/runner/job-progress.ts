/**
 * Tells how far the tests are that a person has asked for. Their results may be ten minutes away, and whoever
 * sets up a monitor wants to know before. Nothing is judged by it, so nothing of it is kept.
 */
import type { Runtime } from '../../common/runtime.ts'
import type { Progress } from '../../common/wire/results.ts'
import type { RoundTrip } from './round-trip-state.ts'

export type ReportProgress = (jobId: string, progress: Progress) => void

type Options = {
  runtime: Pick<Runtime, 'setTimer'>
  /** Undefined once the trip is over. */
  stateOf: (testId: string) => Pick<RoundTrip, 'sent' | 'failure' | 'echo'> | undefined
  tell: ReportProgress
}

/** A mail system that is well has answered by then. */
const lookMs = 5000
/** Nobody watches each of thousands of new monitors: the customer with the most loses its oldest. */
const followedMax = 20

export function followJobs({ runtime, stateOf, tell }: Options) {
  const timers = new Map<string, { customerId: string; cancel: () => void }>()
  const leave = (jobId = '') => {
    timers.get(jobId)?.cancel()
    timers.delete(jobId)
  }
  const follow = (jobId: string, testId: string, customerId = '', told = ''): void => {
    const look = () => {
      const state = stateOf(testId)
      if (state === undefined) return leave(jobId)
      const { sent, failure, echo } = state
      const progress: Progress = {
        so_far: echo ? 'echo' : sent ? 'sent' : (failure?.outcome ?? 'sending'),
        detail: (sent ?? failure)?.detail ?? {},
      }
      if (progress.so_far !== told) tell(jobId, progress)
      follow(jobId, testId, customerId, progress.so_far)
    }
    timers.set(jobId, { customerId, cancel: runtime.setTimer(lookMs, look) })
    if (timers.size <= followedMax) return
    const byCustomer = Map.groupBy(timers.keys(), (id) => timers.get(id)?.customerId)
    leave([...byCustomer.values()].reduce((most, ids) => (ids.length > most.length ? ids : most))[0])
  }
  return {
    follow,
    stop() {
      for (const jobId of timers.keys()) leave(jobId)
    },
  }
}
