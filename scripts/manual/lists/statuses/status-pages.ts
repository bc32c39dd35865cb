import { headline } from '../../../../coordinator/features/status-pages/api/text.ts'
import { type Status, statuses } from '../../../../coordinator/features/status-pages/core/current.ts'
import { statusTable } from './table.ts'

const meanings: Record<Status, string> = {
  outage: 'A monitor is down. The outage is partial unless all monitors are down.',
  degraded: 'A monitor is slow, or fails from some locations.',
  unknown: `A monitor is paused, pending, suspected or unconfirmed, or has no recent test. The status is also
    unknown if its evaluation or the page's data is over a minute late.`,
  maintenance: 'A maintenance window covers a monitor, even one that is down.',
  operational: 'All monitors are up.',
}

/** The headline can depend on whether all monitors have the status. */
const headlinesOf = (status: Status): string[] =>
  [status, 'operational' as const].map((other) =>
    headline({ status, monitors: [{ status }, { status: other }] }),
  )

export const render = (): string => statusTable(statuses, headlinesOf, meanings)
