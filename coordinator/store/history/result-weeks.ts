/** The weekly partitions of results. Migration 0059 has the two functions that may create and drop them. */
import { type Sql, type SqlPool, setStatementTimeout } from '../db/connection.ts'
import { only } from '../db/listing.ts'

/** Creates this week and the next, which leaves a week to retry a failed attempt. */
export async function addComingWeeks(sql: Sql): Promise<void> {
  await sql`select add_result_week(now()), add_result_week(now() + interval '1 week')`
}

/** 90 days if the installation started with weekly partitions, otherwise unlimited. */
export async function defaultRetentionDays(sql: Sql): Promise<number> {
  const { days } = only(await sql<{ days: number | null }[]>`select default_days as days from history`)
  return days ?? Number.POSITIVE_INFINITY
}

/** Returns the dropped table's name, or null if no week is both old enough and rolled up. */
export const dropOldestWeek = (pool: SqlPool, keepDays: number): Promise<string | null> =>
  pool.begin(async (sql) => {
    // The function scans the whole week to preserve the evidence of incidents.
    await setStatementTimeout(sql, 0)
    return only(await sql<{ week: string | null }[]>`select drop_result_week(${keepDays}) as week`).week
  })
