import { jobStartMsMax } from '../../../common/limits.ts'
import { type Runtime, uuidv7 } from '../../../common/runtime.ts'
import type { JobCause } from '../../../common/wire/assignment.ts'
import { announceAll } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import { insertJobs, type NewJob } from '../../store/evaluation/evaluation.ts'

/** Asks these locations for a test outside their schedule. */
export async function requestTests(
  { sql, runtime }: { sql: Sql; runtime: Runtime },
  cause: JobCause,
  locations: readonly Omit<NewJob, 'id'>[],
): Promise<void> {
  const jobs = locations.map((location) => ({ ...location, id: uuidv7(runtime) }))
  const probes = [...new Set(jobs.map(({ probe_id }) => probe_id))].map((probe_id) => ({ probe_id }))
  await Promise.all([insertJobs(sql, jobs, cause, jobStartMsMax), announceAll(sql, 'probe', probes)])
}
