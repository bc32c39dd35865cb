/** One coordinator makes the check in each interval, and every one watches that checks are completed. */
import type { Sql } from '../../store/db/connection.ts'
import { claimCheck, completeCheck, countCompletedChecks } from '../../store/safety-net/silent-monitors.ts'
import { type Job, notCompleted } from '../queues/jobs.ts'

type Claimed = NonNullable<Awaited<ReturnType<typeof claimCheck>>>

export function sharedCheck(
  sql: Sql,
  intervalMs: number,
  check: (claimed: Claimed, onProgress: () => void) => Promise<void>,
): Job['run'] {
  let seen: number | undefined
  return async (onProgress = () => {}) => {
    const before = seen
    seen = await countCompletedChecks(sql)
    const claimed = await claimCheck(sql, intervalMs)
    // A claim proves nothing: its check may throw, or its coordinator may die.
    if (claimed === undefined) return before === undefined || seen === before ? notCompleted : undefined
    await check(claimed, onProgress)
    seen = await completeCheck(sql)
    return undefined
  }
}
