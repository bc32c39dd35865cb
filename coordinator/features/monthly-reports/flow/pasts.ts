/** Reads a report's monitors a few at a time, so that it holds neither a connection nor the CPU for long. */
import type { Availability } from '../../../core/history/availability.ts'
import type { CorrectedPast } from '../../../core/history/corrections.ts'
import { type PastIncident, uptimeIn } from '../../../core/history/gaps.ts'
import { clipped, type Span } from '../../../core/time/spans.ts'
import type { Sql } from '../../../store/db/connection.ts'
import { readPastMaintenance, readPasts } from '../../../store/history/past.ts'
import type { ReportMonitor } from '../store/customers.ts'

/** Each call is a separate transaction, with the caller's permissions. */
export type Read = <T>(work: (sql: Sql) => Promise<T>) => Promise<T>

/** `lifetime` is the part of the period in which the monitor existed. */
export type Measured = {
  monitor: ReportMonitor
  lifetime: Span
  past: CorrectedPast
  uptime: Availability<PastIncident>
}

const monitorDaysAtOnce = 1500
const monitorsAtOnce = 50

export function inBatches<T>(monitors: readonly T[], days: number): T[][] {
  const size = Math.min(monitorsAtOnce, Math.ceil(monitorDaysAtOnce / days))
  const count = Math.ceil(monitors.length / size)
  return Array.from({ length: count }, (_, n) => monitors.slice(n * size, (n + 1) * size))
}

/**
 * Returns a function that computes uptime for a batch of these monitors. Maintenance windows are read only
 * once, because most apply to all batches.
 */
export async function measurer(read: Read, all: readonly ReportMonitor[], period: Span) {
  const maintenance = await read((sql) => readPastMaintenance(sql, all, period))
  return async (batch: readonly ReportMonitor[]): Promise<Measured[]> => {
    const pasts = await read((sql) => readPasts(sql, batch, period, maintenance))
    return batch.flatMap((monitor) => {
      const past = pasts.get(monitor.id)
      const lifetime = clipped(period, {
        start_ms: monitor.created_ms,
        end_ms: monitor.deleted_ms ?? period.end_ms,
      })
      return past === undefined ? [] : { monitor, lifetime, past, uptime: uptimeIn(lifetime, past) }
    })
  }
}
