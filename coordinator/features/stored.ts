/**
 * Where the lower layers need a feature's tables. They cannot import list.ts, because its routes and queues
 * import them.
 */
import type { MonitorEvidence } from '../core/warnings/evidence.ts'
import type { Sql } from '../store/db/connection.ts'
import { readConsequences } from '../store/db/consequences.ts'
import { deleteSomeReports, domainsWithReports } from './aggregate-reports/store/domains.ts'
import { readMailboxState } from './aggregate-reports/store/mailbox.ts'
import { reportsOfMonitors } from './aggregate-reports/store/reviews.ts'
import { registrationsOfMonitors } from './registrations/store/links.ts'
import { pagesListing, pagesOfCustomer } from './status-pages/store/pages.ts'

/** The evidence for the features' warnings about monitors. */
export async function loadFeatureEvidence(sql: Sql, monitorIds: string[]) {
  const [reports, registrations] = await Promise.all([
    reportsOfMonitors(sql, monitorIds),
    registrationsOfMonitors(sql, monitorIds),
  ])
  return (monitorId: string) =>
    ({
      reports: reports.get(monitorId) ?? [],
      registrations: registrations.get(monitorId) ?? [],
    }) satisfies Partial<MonitorEvidence>
}

/** The evidence for their warnings about the installation. */
export const featureSources = {
  report_mailbox: {
    what: 'the state of the report mailbox',
    read: ({ sql }: { sql: Sql }) => readMailboxState(sql),
  },
}

/** Deletes a part of what is too large to go with its customer in one step. False if nothing was left. */
export const deleteSomeFeatureRows = (sql: Sql, customerId: string): Promise<boolean> =>
  deleteSomeReports(sql, customerId)

/** What goes with a customer, or only with one of its monitors. */
export const featureDependents = (sql: Sql, customerId: string, monitorId: string | null) =>
  readConsequences(
    sql,
    monitorId === null
      ? {
          deleted_status_pages: pagesOfCustomer(sql, customerId),
          deleted_reports: domainsWithReports(sql, customerId),
        }
      : {
          changed_status_pages: pagesListing(sql, customerId, monitorId, { isAlone: false }),
          emptied_status_pages: pagesListing(sql, customerId, monitorId, { isAlone: true }),
        },
  )
