/**
 * Starting a worker process takes far longer than a small customer's report or list. So work that could be
 * heavy stays in the coordinator's process while the data that it grows with is small.
 */
import type { Database } from '../store/db/database.ts'
import { readAs } from '../store/db/read-as.ts'
import { hasAtMost, type RowsMax } from '../store/operations/size.ts'
import type { HeavyWork, SmallIf, TaskContext } from './heavy-work.ts'

/** Kept low, because work within these sizes shares its thread with alerting. */
export const smallSizes = {
  monitors: { monitors: 100 },
  policies: { escalation_policies: 100 },
  schedules: { schedules: 20 },
  /** For a month or a status page. Deleted monitors and earlier versions of a window count too. */
  uptime: { monitors: 50, incidents: 1000, failure_runs: 1000, maintenance_windows: 50, report_domains: 5 },
  /** Monitors are only counted, which the database does. */
  readiness: { escalation_policies: 500, contact_methods: 1000, schedules: 50 },
} satisfies Record<string, RowsMax>

export const isSmall = (database: Database, { whose, rowsMax }: SmallIf): Promise<boolean> =>
  readAs(database, whose, (sql) => hasAtMost(sql, whose, rowsMax))

/** Passes on only the tasks that are not small. */
export const keepingSmallWork = (context: TaskContext, workers: HeavyWork): HeavyWork => ({
  run: async (turn, task, input) =>
    turn.smallIf && (await isSmall(context.database, turn.smallIf))
      ? await task.run(context, await input())
      : await workers.run(turn, task, input),
})
