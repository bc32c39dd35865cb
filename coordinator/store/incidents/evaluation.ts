/** Claims a monitor for evaluation and saves the outcome. Its state row stays locked until the commit. */
import { isDeepStrictEqual } from 'node:util'
import type { JobCause } from '../../../common/wire/assignment.ts'
import { type MonitorSettings, settingsOf } from '../../contract/monitors/monitor-settings.ts'
import { isPaused } from '../../core/evaluation/evaluate.ts'
import type { MonitorRules, MonitorState } from '../../core/evaluation/evidence.ts'
import { delayedAfterMs } from '../../core/evaluation/past-outage.ts'
import { type Due, earliestDue } from '../db/clock.ts'
import type { Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { claimInTurn, type Turns } from '../db/turns.ts'
import { overdueColumn, servicePort, settingColumns, targetDomain } from '../monitors/monitor-columns.ts'
import { endPending } from '../monitors/targets.ts'
import type { Tables } from '../tables.ts'
import { requestReview } from '../warnings/reviews.ts'

export type ClaimedMonitor = Pick<Tables['monitor_states'], 'customer_id' | 'monitor_id' | 'incident_id'> &
  Pick<Tables['monitors'], 'name' | 'mail_system_id'> &
  Narrowed<Tables['monitor_states'], { state: MonitorState }> & {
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

/** Locks the next monitor that is due, skipping those that another worker holds. */
export async function claimDueMonitor(sql: Sql, turns?: Turns): Promise<ClaimedMonitor | null> {
  type Row = Pick<Tables['monitor_states'], 'customer_id' | 'monitor_id'> &
    Narrowed<Tables['monitor_states'], { judge_at: number }>
  const [claimed] = await claimInTurn<Row>(
    sql,
    turns,
    { table: 's', column: 'judge_at', dueMsOf: (row) => row.judge_at },
    (inTurn) => sql<Row[]>`
      select customer_id, monitor_id, judge_at from monitor_states s
      where judge_at <= now() and ${inTurn}
      order by judge_at limit 1 for update skip locked`,
  )
  return claimed === undefined ? null : await readMonitor(sql, claimed.customer_id, claimed.monitor_id)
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

export async function readMonitor(
  sql: Sql,
  customerId: string,
  monitorId: string,
): Promise<ClaimedMonitor | null> {
  const [row] = await sql<(MonitorSettings & Omit<ClaimedMonitor, 'rules'> & { overdue_s: number | null })[]>`
    select s.customer_id, s.monitor_id, ${targetDomain(sql)} as target_domain,
      ${servicePort(sql, sql`m.kind`, sql`m.target`)} as port, m.target_generation, s.state,
      s.incident_id, s.returned_late, clock_timestamp() as now_ms,
      -- Results that waited long for evaluation count as delayed, like those that waited for a coordinator.
      least(s.late_since, case when s.judge_at < now() - ${delayedAfterMs} * interval '1 millisecond'
        then s.judge_at - m.timeout_s * interval '1 second' end) as late_since_ms,
      ${settingColumns(sql)}, ${overdueColumn(sql)}
    from monitor_states s
    join monitors m on m.customer_id = s.customer_id and m.id = s.monitor_id
    where s.customer_id = ${customerId} and s.monitor_id = ${monitorId}`
  return row === undefined ? null : { ...row, rules: { ...settingsOf(row), overdue_s: row.overdue_s } }
}

/** Saves the state for the next evaluation, and the columns that other code queries. */
export async function saveEvaluation(
  sql: Sql,
  monitor: ClaimedMonitor,
  saved: {
    state: MonitorState
    incidentId: string | null
    quiet: boolean
    awaitingSelfCheck: string[]
    evaluateAtMs: number | null
  },
): Promise<void> {
  await sql`
    update monitor_states set state = ${sql.json(saved.state)}, decision = ${saved.state.decision},
      decision_reason = ${saved.state.reason}, decision_since = ${saved.state.decision_since_ms},
      incident_id = ${saved.incidentId}, quiet = ${saved.quiet},
      awaiting_proof = ${saved.awaitingSelfCheck}::uuid[], judge_at = ${saved.evaluateAtMs},
        judged_at = now(),
      blocked = ${Object.keys(saved.state.blocked)}::uuid[], returned_late = false,
      late_since = ${saved.state.late === null ? null : monitor.late_since_ms},
      watched_since = coalesce(watched_since, case when ${saved.state.watched}::boolean then now() end)
    where customer_id = ${monitor.customer_id} and monitor_id = ${monitor.monitor_id}`
  if (saved.state.watched && !monitor.state.watched)
    await endPending(sql, monitor.customer_id, monitor.monitor_id)
  if (!isDeepStrictEqual(shownAsWarnings(saved.state), shownAsWarnings(monitor.state)))
    await requestReview(sql, monitor)
}

const shownAsWarnings = (state: MonitorState) => ({
  blocked: state.blocked,
  awaited_root_key: isPaused(state) ? undefined : state.awaited_root_key,
})

/** Retries after `delayMs`, so that an evaluation that keeps failing does not block the others. */
export async function postponeEvaluation(sql: Sql, monitor: ClaimedMonitor, delayMs: number): Promise<void> {
  await sql`
    update monitor_states set judge_at = now() + ${delayMs} * interval '1 millisecond'
    where customer_id = ${monitor.customer_id} and monitor_id = ${monitor.monitor_id}`
}

export const nextEvaluationDue = (sql: Sql): Promise<Due | null> =>
  earliestDue(sql, sql`judge_at`, sql`monitor_states where judge_at is not null`)

type NewJob = Pick<Tables['jobs'], 'id' | 'customer_id' | 'monitor_id' | 'probe_id'> & {
  retry_login?: Tables['jobs']['retry_login']
}

export const insertJob = (
  sql: Sql,
  job: NewJob & { cause: JobCause; expires_in_ms: number },
): Promise<void> => insertJobs(sql, [job], job.cause, job.expires_in_ms)

/**
 * Jobs that log in to the same mailbox start this far apart. A POP3 session locks its mailbox, and IMAP
 * servers limit sessions per user, so locations that start together would make each other fail.
 */
const turnS = 5
/** The longest that a job waits for its turn, however many are queued. */
const turnWaitSMax = 30

/** `expiresInMs` counts from the job's turn. */
export async function insertJobs(
  sql: Sql,
  jobs: NewJob[],
  cause: JobCause,
  expiresInMs: number,
): Promise<void> {
  if (jobs.length === 0) return
  const turn = sql`${turnS} * interval '1 second'`
  await sql`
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
        from monitors where customer_id = j.customer_id and id = j.monitor_id limit 1) m) timed`
}
