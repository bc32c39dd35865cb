/** A monitor's delivery and return times for the last 24 hours, computed on demand. */
import { type LegsReading, legRunOf, readLegs, windowMs } from '../../core/history/legs.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { listStampedTests, type StampedTestRow } from '../../store/history/legs.ts'

export type MonitorLegs = { tests: StampedTestRow[]; reading: LegsReading; nowMs: number }

export async function loadLegs(sql: Sql, monitor: { customer_id: string; id: string }): Promise<MonitorLegs> {
  const nowMs = await databaseNowMs(sql)
  const tests = await listStampedTests(sql, monitor, nowMs - windowMs)
  return { tests, reading: readLegs(tests.map(legRunOf), nowMs), nowMs }
}
