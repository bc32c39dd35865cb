import type { JobCause } from '../../../common/wire/assignment.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { insertJobs, type NewJob } from '../../../coordinator/store/evaluation/evaluation.ts'

export const insertJob = (sql: Sql, job: NewJob & { cause: JobCause; expires_in_ms: number }) =>
  insertJobs(sql, [job], job.cause, job.expires_in_ms)
