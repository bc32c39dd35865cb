import type { ServerReport } from '../../../common/wire/server-report.ts'
import { signOfReport } from '../../core/early-tests/signs.ts'
import { withRetry } from '../../store/db/retry.ts'
import { noteSigns } from '../../store/early-tests/signs.ts'
import { diagnoseWithReporter } from '../../store/incidents/diagnoses.ts'
import { saveReportedTests } from '../../store/incidents/reported-tests.ts'
import { saveQueueSample } from '../../store/reporters/queue-history.ts'
import { saveServerState, trimReportedTests } from '../../store/reporters/server-reports.ts'
import type { DatabaseContext } from '../context.ts'

/** `host`: the name by which it has reached us. False if the reporter has been revoked. */
export function takeReport(
  { database, runtime }: DatabaseContext,
  reporterId: string,
  { v: _, tests, ...state }: ServerReport,
  host: string | null = null,
): Promise<boolean> {
  return withRetry(runtime, () =>
    database.system.begin(async (sql) => {
      const saved = await saveServerState(sql, reporterId, state, host)
      if (saved === undefined) return false
      if (saved.before === null) await diagnoseWithReporter(sql, reporterId)
      const sign = signOfReport(reporterId, state, saved.before)
      if (sign !== undefined) await noteSigns(sql, [sign])
      if (state.queue !== null) await saveQueueSample(sql, reporterId, state.queue)
      if (tests.length > 0) {
        await saveReportedTests(sql, reporterId, tests)
        await trimReportedTests(sql, reporterId)
      }
      return true
    }),
  )
}
