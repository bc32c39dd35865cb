/** How far the coordinators are behind their work, and the state of the probes, for the metrics. */

import { alertReviews } from '../alerting/reviews.ts'
import type { Sql } from '../db/connection.ts'
import { monitorsToEvaluate } from '../evaluation/evaluation-queue.ts'
import { monitorsToAssign } from '../fleet/assignments.ts'
import { isConnected, isDrained } from '../fleet/probes.ts'
import { countBlocked } from '../monitors/blocks.ts'
import { countJunk } from '../monitors/junk-returns.ts'
import { countMonitors } from '../monitors/monitor-counts.ts'
import { isMinor } from '../notifications/outbox.ts'
import { type DueRows, queueStatesOf } from '../queues/due-rows.ts'

export type Backlog = {
  oldest_s: { judgement: number; escalation_step: number; page: number; assignment: number }
  monitors: { decision: string; monitors: number }[]
  /** Seconds since the end of the last hour that was rolled up. */
  rollup_age_s: number
  pages: { channel: string; state: string; count: number }[]
  blocked: { probe: string; count: number }[]
  junk: { probe: string; count: number }[]
  /** Those that have enrolled and are not retired. */
  probes: { name: string; region: string; version: string; connected: boolean; drained: boolean }[]
}

export async function readBacklog(sql: Sql): Promise<Backlog> {
  const stateOf = await queueStatesOf(sql, [monitorsToEvaluate, alertReviews, monitorsToAssign])()
  const lagS = (rows: DueRows) => Math.max(0, stateOf(rows).lag_ms ?? 0) / 1000
  const [unsent] = await sql<{ age_s: number | null }[]>`
    select extract(epoch from now() - min(least(first_due_at, created_at)))::float8 as age_s from pages
    -- A customer's dead webhook is not this installation's problem.
    where state in ('pending', 'sending') and merged_into is null and channel in ('sms', 'email', 'voice')
      and hold is null and not ${isMinor(sql)}`
  const pages = await sql<Backlog['pages']>`
    select channel, state, count(*) as count from pages
    where created_at > now() - interval '1 day' and merged_into is null and not ${isMinor(sql)}
    group by channel, state`
  const [history] = await sql<{ age_s: number }[]>`
    select extract(epoch from now() - rolled_up_until)::float8 as age_s from history`
  return {
    rollup_age_s: history?.age_s ?? 0,
    oldest_s: {
      judgement: lagS(monitorsToEvaluate),
      escalation_step: lagS(alertReviews),
      page: unsent?.age_s ?? 0,
      assignment: lagS(monitorsToAssign),
    },
    monitors: await countMonitors(sql, null),
    pages,
    blocked: await countBlocked(sql),
    junk: await countJunk(sql),
    probes: await sql<Backlog['probes']>`
      select name, region, coalesce(version, '') as version, (${isConnected(sql)}) is true as connected,
        ${isDrained(sql)} as drained
      from probes where enrolled_at is not null and retired_at is null`,
  }
}
