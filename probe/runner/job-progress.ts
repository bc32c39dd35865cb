/**
 * Reports the progress of tests that a user requested. A result can take ten minutes, and a user setting up a
 * monitor wants feedback sooner. Progress is never evaluated, so it is not stored.
 */
import type { Runtime } from '../../common/runtime.ts'
import type { Progress } from '../../common/wire/results.ts'
import type { RoundTrip } from './round-trip-state.ts'

export type ReportProgress = (jobId: string, progress: Progress) => void

type Options = {
  runtime: Pick<Runtime, 'setTimer'>
  /** Returns undefined once the test has ended. */
  stateOf: (testId: string) => Pick<RoundTrip, 'sent' | 'failure' | 'echo'> | undefined
  report: ReportProgress
}

/** A healthy mail system has replied by then. */
const pollMs = 5000
/** Nobody watches thousands of new monitors. Beyond this, the busiest customer's oldest job is dropped. */
const followedMax = 20

export function followJobs({ runtime, stateOf, report }: Options) {
  const timers = new Map<string, { customerId: string; cancel: () => void }>()
  const unfollow = (jobId = '') => {
    timers.get(jobId)?.cancel()
    timers.delete(jobId)
  }
  const follow = (jobId: string, testId: string, customerId = '', lastReported = ''): void => {
    const poll = () => {
      const state = stateOf(testId)
      if (state === undefined) return unfollow(jobId)
      const { sent, failure, echo } = state
      const progress: Progress = {
        so_far: echo ? 'echo' : sent ? 'sent' : (failure?.outcome ?? 'sending'),
        detail: (sent ?? failure)?.detail ?? {},
      }
      if (progress.so_far !== lastReported) report(jobId, progress)
      follow(jobId, testId, customerId, progress.so_far)
    }
    timers.set(jobId, { customerId, cancel: runtime.setTimer(pollMs, poll) })
    if (timers.size <= followedMax) return
    const byCustomer = Map.groupBy(timers.keys(), (id) => timers.get(id)?.customerId)
    unfollow([...byCustomer.values()].reduce((most, ids) => (ids.length > most.length ? ids : most))[0])
  }
  return {
    follow,
    stop() {
      for (const jobId of timers.keys()) unfollow(jobId)
    },
  }
}
