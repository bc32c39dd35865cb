/** The weekly tables of results. Migration 0059 has the two functions that may make and drop them. */
import type { Sql, SqlPool } from '../db/connection.ts'
import { setStatementTimeout } from '../db/connection.ts'
import { only } from '../db/listing.ts'

/** This week and the next, so that a failed try has a week to be repeated. */
export async function addComingWeeks(sql: Sql): Promise<void> {
  await sql`select add_result_week(now()), add_result_week(now() + interval '1 week')`
}

/** 90 days where the installation began with weeks, else for ever. */
export async function defaultRetentionDays(sql: Sql): Promise<number> {
  const { days } = only(await sql<{ days: number | null }[]>`select default_days as days from history`)
  return days ?? Number.POSITIVE_INFINITY
}

/** The name of the table that was dropped; null: none is old enough and rolled up. */
export const dropOldestWeek = (pool: SqlPool, keepDays: number): Promise<string | null> =>
  pool.begin(async (sql) => {
    // It reads the whole week for the evidence of incidents.
    await setStatementTimeout(sql, 0)
    return only(await sql<{ week: string | null }[]>`select drop_result_week(${keepDays}) as week`).week
  })
