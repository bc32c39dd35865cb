/** A probe may report only scheduled tests of a monitor generation assigned to it, and its own jobs. */
import type { ErrorCode } from '../../../common/errors.ts'
import { resultAgeMsMax } from '../../../common/limits.ts'
import { slotStartMs } from '../../../common/timetable.ts'
import type { JobCause } from '../../../common/wire/assignment.ts'
import type { RouteTest, TestResult } from '../../../common/wire/results.ts'

export type BatchSender = { id: string; region: string }

export type Rejection = { id: string; code: ErrorCode; detail: string }

/** The port of the tested service, or null if the test sends a message. */
export type ServicePort = number | null

export type HeldAssignment = {
  customer_id: string
  monitor_id: string
  /** The mail domain that the probe was told to test. */
  target_domain: string
  port: ServicePort
  generation: number
  epoch_ms: number
  period_s: number
  phase_ms: number
  first_slot: number
  last_slot: number | null
}

export type GivenJob = {
  id: string
  customer_id: string
  monitor_id: string
  cause: JobCause
  generation: number | null
  /** Null if the target has changed since the job was created. */
  target_domain: string | null
  port: ServicePort
}

/** An accepted result's monitor as it was at the time of the test, or why the result is rejected. */
export type Admission =
  | Pick<GivenJob, 'customer_id' | 'target_domain' | 'port' | 'generation'>
  | { code: ErrorCode; detail: string }

/** How far ahead a probe's clock may run before its results are rejected. */
const futureMsMax = 10 * 60_000

/**
 * Accepts or rejects one result. `assignments`: this probe's current and past assignments of the result's
 * monitor.
 */
export function admitResult(
  result: TestResult,
  assignments: readonly HeldAssignment[],
  jobs: ReadonlyMap<string, GivenJob>,
  nowMs: number,
): Admission {
  const error = errorOfTimes(result, nowMs)
  if (error !== null) return error
  if (result.cause === 'job' || (result.cause === 'follow_up' && result.job_id !== null))
    return admitJob(result, jobs)
  const assignment = assignments.find(
    (candidate) => candidate.generation === result.generation && covers(candidate, result),
  )
  if (assignment !== undefined) return admitted(assignment)
  return {
    code: 'RESULT_FOREIGN',
    detail: 'This version of the monitor was not assigned to this probe at the scheduled time',
  }
}

/** A route test never votes. It must belong to a route check that this probe was given. */
export function admitRouteTest(
  test: RouteTest,
  jobs: ReadonlyMap<string, GivenJob>,
  nowMs: number,
): Admission {
  const error = errorOfTimes(test, nowMs)
  if (error !== null) return error
  const job = jobs.get(test.job_id)
  if (job?.monitor_id === test.monitor_id && job.cause === 'routes') return admitted(job)
  return { code: 'RESULT_FOREIGN', detail: 'This per-MX check of the monitor was not assigned to this probe' }
}

function errorOfTimes(
  { started_at, finished_at }: Pick<TestResult, 'started_at' | 'finished_at'>,
  nowMs: number,
) {
  if (started_at < nowMs - resultAgeMsMax)
    return {
      code: 'RESULT_TOO_OLD',
      detail: 'The test is more than seven days old',
    } as const
  if (started_at <= nowMs + futureMsMax && finished_at >= started_at) return null
  const detail = "The timestamps of the result are inconsistent or in the future: check the probe's clock"
  return { code: 'RESULT_MALFORMED', detail } as const
}

/** A route check cannot have results: a message sent over a single route must not vote. */
function admitJob(result: TestResult, jobs: ReadonlyMap<string, GivenJob>): Admission {
  const job = result.job_id === null ? undefined : jobs.get(result.job_id)
  if (job !== undefined && job.monitor_id === result.monitor_id && job.cause !== 'routes')
    return admitted(job)
  return { code: 'RESULT_FOREIGN', detail: 'This test of the monitor was not requested from this probe' }
}

const admitted = ({
  customer_id,
  target_domain,
  port,
  generation,
}: HeldAssignment | GivenJob): Admission => ({
  customer_id,
  target_domain,
  port,
  generation,
})

/**
 * A scheduled test must match its slot exactly. Re-tests and tests during an incident have no slot, and may
 * come after the last one. A probe whose clock was set back goes on testing, so by that clock a test may also
 * come before the first.
 */
function covers(assignment: HeldAssignment, result: TestResult): boolean {
  const { cause, slot, slot_at, started_at, clock_offset_ms } = result
  const firstMs = slotStartMs(assignment, assignment.first_slot)
  if (started_at < firstMs && started_at + (clock_offset_ms ?? 0) >= firstMs) return true
  if (cause !== 'slot') return started_at >= firstMs
  if (slot === null || slot_at !== slotStartMs(assignment, slot)) return false
  return slot >= assignment.first_slot && (assignment.last_slot === null || slot <= assignment.last_slot)
}
