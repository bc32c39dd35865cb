/**
 * Decides when a job has stopped completing. It counts runs rather than time, so that neither the start, nor
 * a suspended machine, nor a database outage looks like a failure.
 */
import { minuteMs } from '../../../common/durations.ts'

/** `missed`: the run has thrown, or has left the work to a coordinator that has not completed it. */
export type JobEvent = 'completed' | 'missed' | 'hangs'

/** `misses`: in a row. `stopped_ms` is by the monotonic clock, and null while the job works. */
export type JobWatch = { misses: number; stopped_ms: number | null }

export const workingJob: JobWatch = { misses: 0, stopped_ms: null }

/** A run hangs if it has made no progress for this long. No statement or file call takes nearly as long. */
export const hangsAfterMs = 5 * minuteMs

/** Two are no fault: one coordinator is killed in its turn, and the next is still at work. */
const missesMax = 2

export function afterJobEvent(before: JobWatch, event: JobEvent, nowMs: number): JobWatch {
  if (event === 'completed') return workingJob
  const misses = before.misses + 1
  const hasStopped = event === 'hangs' || misses > missesMax
  return { misses, stopped_ms: before.stopped_ms ?? (hasStopped ? nowMs : null) }
}
