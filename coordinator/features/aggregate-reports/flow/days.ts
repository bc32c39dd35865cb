/** Computes the sums of days anew from their reports, with the names that are known so far. */
import { dayMs } from '../../../../common/durations.ts'
import type { Sql } from '../../../store/db/connection.ts'
import { addressesToName, sumDay } from '../core/day.ts'
import { sumOf } from '../core/report.ts'
import { type SummedDay, saveDays } from '../store/days.ts'
import { type KnownName, readNames } from '../store/names.ts'
import { type DayKey, keyOfDay, readReports, type StoredReport } from '../store/reports.ts'

/** Bounds the memory. */
const daysAtOnce = 100

/** Their domains must be locked. Returns the addresses that must be looked up, in the order of `days`. */
export async function sumUpDays(sql: Sql, days: readonly DayKey[], nowMs: number): Promise<string[]> {
  const unnamed: string[][] = []
  for (let start = 0; start < days.length; start += daysAtOnce) {
    const keys = days.slice(start, start + daysAtOnce)
    const reportsOf = Map.groupBy(await readReports(sql, keys), keyOfDay)
    const loaded = keys.map((key) => {
      const reports = reportsOf.get(keyOfDay(key)) ?? []
      return { key, reports, addresses: addressesToName(reports) }
    })
    const names = await readNames(sql, [...new Set(loaded.flatMap(({ addresses }) => addresses))])
    await saveDays(
      sql,
      loaded.map((day) => summed(day, names, nowMs)),
    )
    const isUnknown = (address: string) => (names.get(address)?.expires_ms ?? 0) <= nowMs
    unnamed.push(loaded.flatMap(({ addresses }) => addresses.filter(isUnknown)))
  }
  return [...new Set(unnamed.flat())]
}

type Loaded = { key: DayKey; reports: StoredReport[]; addresses: string[] }

function summed(
  { key, reports, addresses }: Loaded,
  names: Map<string, KnownName>,
  nowMs: number,
): SummedDay {
  const domain = reports[0]?.domain ?? ''
  const hostOf = (address: string) => names.get(address)?.name ?? null
  const trusted = reports.filter(({ trust }) => trust === 'established')
  const stored_ms = reports.reduce((latest, report) => Math.max(latest, report.stored_ms), 0)
  // A failed look-up is repeated for a day, in case it was our resolver that failed.
  const dueTimes = addresses.flatMap((address) => {
    const known = names.get(address)
    if (known === undefined || known.expires_ms <= nowMs) return nowMs
    return known.has_failed && known.expires_ms < stored_ms + dayMs ? known.expires_ms : []
  })
  return {
    ...key,
    sum: sumDay(domain, reports, hostOf),
    trusted_sum: trusted.length === 0 ? null : sumDay(domain, trusted, hostOf),
    volume: sumOf(reports, ({ total }) => total),
    stored_ms,
    due_ms: dueTimes.length === 0 ? null : Math.min(...dueTimes),
  }
}
