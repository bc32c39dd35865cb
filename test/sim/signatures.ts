/**
 * Models the timestamp checks of common/wire/seal.ts, which simulated frames do not pass through. Only
 * probes' clocks can be wrong. The coordinators' are assumed correct.
 */
import { batchAgeMsMax, clockToleranceMs, jobStartMsMax } from '../../common/limits.ts'

/** Documents carry their signing time in whole seconds. */
export const wholeSecond = (atMs: number): number => Math.floor(atMs / 1000) * 1000

/**
 * Whether the coordinator accepts a probe's authentication or report with this timestamp. It rejects those
 * that are too old or in the future.
 */
export function isHeard(sealedAtMs: number, nowMs: number): boolean {
  const ageMs = wholeSecond(nowMs) - wholeSecond(sealedAtMs)
  return ageMs >= -clockToleranceMs && ageMs <= batchAgeMsMax + clockToleranceMs
}

/**
 * How a probe handles a job by its own clock (probe/link/jobs.ts, then probe/schedule/tester.ts). A job dated
 * in the future is always run.
 */
export function jobAtProbe(
  job: { givenMs: number; expiresMs: number },
  wallMs: number,
): 'run' | 'too_late' | 'refused' {
  const expiresMs = wholeSecond(job.expiresMs)
  const hasExpired = expiresMs <= wholeSecond(wallMs) - clockToleranceMs
  if (hasExpired || wallMs - wholeSecond(job.givenMs) > jobStartMsMax + clockToleranceMs) return 'refused'
  return wallMs >= expiresMs ? 'too_late' : 'run'
}
