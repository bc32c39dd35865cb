/** What is known about each monitor's losses, and when they must be reviewed. */

import type { ExtraTests } from '../../core/loss/extra-tests.ts'
import type { Loss, LossState } from '../../core/loss/review.ts'
import type { Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { kindsWith, mailKindList } from '../monitors/mail-kinds.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { monitorName } from '../queues/names.ts'
import type { Tables } from '../tables.ts'
import type { OfMonitor } from '../warnings/reviews.ts'

export type StoredLossState = OfMonitor & LossState & { extra_tests: ExtraTests }
export type DueLossState = StoredLossState &
  Narrowed<Tables['loss_states'], { due_at: number }> & {
    /** A responder's late reply is always reported. Other late mail only if a later search finds it. */
    sees_late_mail: boolean
    /** A backlog of results may still turn out to be a past outage. */
    has_backlog: boolean
  }

/** Skips monitors with an incident, so that a mass outage causes no work here. */
export async function requestLossReviews(sql: Sql, monitors: readonly OfMonitor[]): Promise<void> {
  if (monitors.length === 0) return
  await sql`
    insert into loss_states as l (customer_id, monitor_id, due_at)
    select m.customer_id, m.id, now()
    from monitors m join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
    where m.id = any(${monitors.map(({ monitor_id }) => monitor_id)}::uuid[])
      and m.kind in ${mailKindList(sql)} and s.incident_id is null
    order by m.id
    on conflict (monitor_id) do update set due_at = least(l.due_at, now())`
}

export const lossesToReview: DueRows = {
  queue: 'losses',
  table: 'loss_states',
  alias: 'l',
  column: 'due_at',
  key: (sql) => sql`l.monitor_id`,
  nameOf: monitorName,
}

/** Also locks the monitor's key, because inserting a job later could deadlock with an edit. */
export const claimDueLossStates = (sql: Sql, { inTurn }: Selection): Promise<DueLossState[]> =>
  inTurn(
    (isDue) => sql<DueLossState[]>`
      select l.customer_id, l.monitor_id, l.due_at, l.loss, l.settled_at as settled_ms, l.extra_tests,
        m.kind in ${kindsWith(sql, 'setup', 'responder')} and not m.accept_echo as sees_late_mail, exists (
          select from monitor_states s
          where s.customer_id = m.customer_id and s.monitor_id = m.id and s.late_since is not null
            and s.judge_at <= now()) as has_backlog
      from loss_states l join monitors m on m.customer_id = l.customer_id and m.id = l.monitor_id
      where ${isDue}
      order by l.due_at limit 1 for update of l skip locked for key share of m skip locked`,
    (row) => row.due_at,
  )

export async function saveLossState(sql: Sql, state: StoredLossState, dueMs: number | null): Promise<void> {
  await sql`
    update loss_states set due_at = ${dueMs}, loss = ${state.loss && sql.json(state.loss)},
      settled_at = ${state.settled_ms}, extra_tests = ${sql.json(state.extra_tests)}
    where monitor_id = ${state.monitor_id}`
}

export async function postponeLossReview(
  sql: Sql,
  { monitor_id }: OfMonitor,
  delayMs: number,
): Promise<void> {
  await sql`
    update loss_states set due_at = now() + ${delayMs} * interval '1 millisecond'
    where monitor_id = ${monitor_id}`
}

/** Earlier losses stay in the rate, but open no warning. */
export async function settleLosses(sql: Sql, monitorIds: string[]): Promise<void> {
  await sql`
    update loss_states set loss = null, settled_at = now() where monitor_id = any(${monitorIds}::uuid[])`
}

export async function lossOfMonitors(sql: Sql, monitorIds: string[]): Promise<Map<string, Loss>> {
  const rows = await sql<
    (Pick<Tables['loss_states'], 'monitor_id'> & Narrowed<Tables['loss_states'], { loss: Loss }>)[]
  >`
    select monitor_id, loss from loss_states
    where monitor_id = any(${monitorIds}::uuid[]) and loss is not null`
  return new Map(rows.map(({ monitor_id, loss }) => [monitor_id, loss]))
}
