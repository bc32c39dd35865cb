import type { Part, Sql } from '../../../store/db/connection.ts'
import type { ExpiredRows } from '../../../store/db/housekeeping.ts'
import { aggregateLimits } from '../core/limits.ts'

/** Counted from when it was stored, so that the old reports of an existing mailbox can be looked at. */
const isOldReport = (sql: Sql): Part =>
  sql`stored_at < now() - ${aggregateLimits.keptDays} * interval '1 day'`

export const expiredReports: ExpiredRows = (sql) => ({
  aggregate_reports: isOldReport(sql),
  report_days: isOldReport(sql),
  skipped_messages: isOldReport(sql),
  report_domains: sql`not is_assigned and not exists (select from report_days where domain_id = t.id)`,
  address_names: sql`expires_at < now() - interval '30 days'`,
})
