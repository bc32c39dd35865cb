/** Reads monitors for evaluation and saves the outcomes. Their state rows stay locked until the commit. */

import { isDeepStrictEqual } from 'node:util'
import type { JobCause, TestPlan } from '../../../common/wire/assignment.ts'
import { type MonitorSettings, settingsOf } from '../../contract/monitors/monitor-settings.ts'
import { isPaused } from '../../core/evaluation/evaluate.ts'
import type { MonitorRules, MonitorState } from '../../core/evaluation/evidence.ts'
import { delayedAfterMs } from '../../core/evaluation/past-outage.ts'
import type { Trials } from '../../core/fleet/trial-states.ts'
import type { FailingLocations } from '../../core/monitors/failing-locations.ts'
import { monitorTable, type OfMonitor } from '../db/batch.ts'
import type { Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { grantRequests } from '../monitors/budgets.ts'
import {
  overdueColumn,
  servicePort,
  settingColumns,
  systemName,
  targetDomain,
} from '../monitors/monitor-columns.ts'
import { endPending } from '../monitors/targets.ts'
import type { Tables } from '../tables.ts'
import { requestReviews } from '../warnings/reviews.ts'

export type ClaimedMonitor = Pick<
  Tables['monitor_states'],
  'customer_id' | 'monitor_id' | 'incident_id' | 'decision'
> &
  Pick<Tables['monitors'], 'name' | 'mail_system_id' | 'generation' | 'created_at' | 'relayed'> &
  Pick<TestPlan, 'kind' | 'target'> &
  Narrowed<Tables['monitor_states'], { state: MonitorState; failing_locations: FailingLocations | null }> & {
    system_name: string | null
    /** As its last assignment found them. */
    joined: Record<string, number>
    trials: Trials
    target_domain: string
    /** The port of the tested service. Null for monitors that send a message. */
    port: number | null
    /** Tests of older generations went to another target and say nothing about this one. */
    target_generation: Tables['monitors']['target_generation']
    /** The start of the oldest failure that was reported late and is not fully evaluated yet. */
    late_since_ms: number | null
    /** A late reply has arrived since the last evaluation. */
    returned_late: Tables['monitor_states']['returned_late']
    rules: MonitorRules
    /** The database's clock after the lock was taken. */
    now_ms: number
  }

/** Locks one monitor's state, waiting for any evaluation in progress. */
export async function lockMonitor(
  sql: Sql,
  customerId: string,
  monitorId: string,
): Promise<ClaimedMonitor | null> {
  await sql`
    select 1 from monitor_states
    where customer_id = ${customerId} and monitor_id = ${monitorId} for update`
  return await readMonitor(sql, customerId, monitorId)
}

export const readMonitor = async (
  sql: Sql,
  customer_id: string,
  monitor_id: string,
): Promise<ClaimedMonitor | null> => (await readMonitors(sql, [{ customer_id, monitor_id }]))[0] ?? null

export async function readMonitors(sql: Sql, monitors: readonly OfMonitor[]): Promise<ClaimedMonitor[]> {
  const rows = await sql<(MonitorSettings & Omit<ClaimedMonitor, 'rules'> & { overdue_s: number | null })[]>`
    select s.customer_id, s.monitor_id, ${targetDomain(sql)} as target_domain,
      ${servicePort(sql, sql`m.kind`, sql`m.target`)} as port, m.generation, m.target_generation, s.state,
      s.decision, s.incident_id, s.returned_late, (select clock_timestamp()) as now_ms,
      ${systemName(sql)} as system_name, s.failing_locations, m.created_at, m.joined, m.trials,
      -- Results that waited long for evaluation count as delayed, like those that waited for a coordinator.
      least(s.late_since, case when s.judge_at < now() - ${delayedAfterMs} * interval '1 millisecond'
        then s.judge_at - m.timeout_s * interval '1 second' end) as late_since_ms,
      ${settingColumns(sql)}, ${overdueColumn(sql)}, m.relayed
    from ${monitorTable(sql, monitors)}
    cross join lateral (
      select * from monitor_states where customer_id = w.customer_id and monitor_id = w.monitor_id offset 0) s
    cross join lateral (
      select * from monitors where customer_id = w.customer_id and id = w.monitor_id offset 0) m`
  return rows.map((row) => ({ ...row, rules: { ...settingsOf(row), overdue_s: row.overdue_s } }))
}

export type SavedEvaluation = {
  monitor: ClaimedMonitor
  state: MonitorState
  incidentId: string | null
  /** A result that only repeats the status needs no evaluation. */
  quiet: boolean
  /**
   * The failures that would be no news. While it is down: how each location fails
   * (core/incidents/failure-change.ts). In a confirmation: probes (core/evaluation/expected-failures.ts).
   */
  failures?: string[]
  failingLocations?: FailingLocations | null
  /** Its tests call for a review of its warnings. */
  suggestsWarning?: boolean
  awaitingSelfCheck: string[]
  evaluateAtMs: number | null
}

/** Saves the states for the next evaluation, and the columns that other code queries. */
export async function saveEvaluations(sql: Sql, all: readonly SavedEvaluation[]): Promise<void> {
  const rows = all.map(
    ({ monitor, state, incidentId, quiet, failures, failingLocations, awaitingSelfCheck, evaluateAtMs }) => ({
      customer_id: monitor.customer_id,
      monitor_id: monitor.monitor_id,
      state,
      incident_id: incidentId,
      quiet,
      failures: failures ?? [],
      failing_locations: failingLocations ?? null,
      awaiting_proof: awaitingSelfCheck,
      blocked: Object.keys(state.blocked),
      evaluate_ms: evaluateAtMs,
      late_since_ms: state.late === null ? null : monitor.late_since_ms,
    }),
  )
  const monitorsWhere = (test: (saved: SavedEvaluation) => boolean) =>
    all.filter(test).map(({ monitor }) => monitor)
  await sql`
    update monitor_states s set state = e.state, decision = e.state->>'decision',
      decision_reason = e.state->>'reason',
      decision_since = to_timestamp((e.state->>'decision_since_ms')::float8 / 1000),
      incident_id = e.incident_id, quiet = e.quiet, awaiting_proof = e.awaiting_proof, blocked = e.blocked,
      judge_at = to_timestamp(e.evaluate_ms / 1000), judged_at = now(), returned_late = false,
      late_since = to_timestamp(e.late_since_ms / 1000), failures = e.failures,
      failing_locations = e.failing_locations,
      watched_since = coalesce(watched_since, case when (e.state->>'watched')::boolean then now() end)
    from jsonb_to_recordset(${sql.json(rows)}) as e (customer_id uuid, monitor_id uuid, state jsonb,
      incident_id uuid, quiet boolean, awaiting_proof uuid[], blocked uuid[], evaluate_ms float8,
      late_since_ms float8, failures jsonb, failing_locations jsonb)
    where s.customer_id = e.customer_id and s.monitor_id = e.monitor_id`
  await endPending(
    sql,
    monitorsWhere(({ monitor, state }) => state.watched && !monitor.state.watched),
  )
  await requestReviews(sql, { ifOpen: [], suspected: monitorsWhere(needsWarningReview) })
}

const needsWarningReview = ({
  monitor,
  state,
  failingLocations,
  suggestsWarning,
}: SavedEvaluation): boolean =>
  suggestsWarning ||
  !isDeepStrictEqual(
    shownAsWarnings(state, failingLocations),
    shownAsWarnings(monitor.state, monitor.failing_locations),
  )

const shownAsWarnings = (state: MonitorState, failing?: FailingLocations | null) => ({
  pending_since_ms: state.watched || isPaused(state) ? null : state.decision_since_ms,
  failing: failing?.lasting ?? [],
  blocked: state.blocked,
  awaited_root_key: isPaused(state) ? undefined : state.awaited_root_key,
})

export type NewJob = Pick<Tables['jobs'], 'id' | 'customer_id' | 'monitor_id' | 'probe_id'> & {
  retry_login?: Tables['jobs']['retry_login']
}

/**
 * Jobs that log in to the same mailbox start this far apart. A POP3 session locks its mailbox, and IMAP
 * servers limit sessions per user, so locations that start together would make each other fail.
 */
const turnS = 5
/** The longest that a job waits for its turn, however many are queued. */
const turnWaitSMax = 30

/** `expiresInMs` counts from the job's turn. Returns the jobs that their monitors' budgets have allowed. */
export async function insertJobs(
  sql: Sql,
  jobs: NewJob[],
  cause: JobCause,
  expiresInMs: number,
  causeForBudget = cause,
): Promise<NewJob[]> {
  // Few monitors have a budget, so this is usually the only statement.
  const written = await writeJobs(sql, jobs, { cause, expiresInMs, areGranted: false })
  const others = jobs.filter(({ id }) => !written.has(id))
  if (others.length === 0) return jobs
  const granted = await grantRequests(sql, others, causeForBudget)
  await writeJobs(sql, granted, { cause, expiresInMs, areGranted: true })
  return [...jobs.filter(({ id }) => written.has(id)), ...granted]
}

async function writeJobs(
  sql: Sql,
  jobs: NewJob[],
  { cause, expiresInMs, areGranted }: { cause: JobCause; expiresInMs: number; areGranted: boolean },
): Promise<Set<string>> {
  if (jobs.length === 0) return new Set()
  const turn = sql`${turnS} * interval '1 second'`
  const rows = await sql<{ id: string }[]>`
    insert into jobs (customer_id, id, monitor_id, probe_id, cause, retry_login, generation, turn_at,
      expires_at)
    select customer_id, id, monitor_id, probe_id, ${cause}, coalesce(retry_login, false), generation, turn_at,
      coalesce(turn_at, now()) + ${expiresInMs} * interval '1 millisecond'
    from (
      select j.customer_id, j.id, j.monitor_id, j.probe_id, j.retry_login, m.generation,
        case when m.takes_turns then least(
          greatest(now(), (select max(turn_at) from jobs where monitor_id = j.monitor_id) + ${turn})
            + (row_number() over (partition by j.monitor_id order by j.id) - 1) * ${turn},
          now() + ${turnWaitSMax} * interval '1 second') end as turn_at
      from jsonb_populate_recordset(null::jobs, ${sql.json(jobs)}) j
      cross join lateral (
        select generation, kind = 'mailbox' or (kind in ('imap', 'pop3') and target ? 'auth') as takes_turns
        from monitors where customer_id = j.customer_id and id = j.monitor_id
          and (${areGranted} or daily_budget is null) limit 1) m) timed
    returning id`
  return new Set(rows.map(({ id }) => id))
}
