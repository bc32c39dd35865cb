/** Makes all monitors of one type pending at once. There may be 100,000, so no statement is per monitor. */
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import type { MonitorState } from '../../core/evaluation/evidence.ts'
import type { Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'

export type RestartedState = Pick<Tables['monitor_states'], 'customer_id' | 'monitor_id' | 'incident_id'> &
  Narrowed<Tables['monitor_states'], { state: MonitorState }>

/**
 * Starts a new generation of assignments. As after a change of the target, tests of earlier ones stay in the
 * history but no longer count, however late they are reported. Returns the states, locked.
 */
export async function restartMonitors(sql: Sql, kind: Kind): Promise<RestartedState[]> {
  const monitors = sql`(select id from monitors where kind = ${kind} and deleted_at is null)`
  await sql`
    update monitors set generation = generation + 1, target_generation = generation + 1, assign_at = now(),
      joined = '{}', trials = '{}'
    where id in ${monitors}`
  await sql`delete from probe_failures where monitor_id in ${monitors}`
  await sql`delete from overdues where monitor_id in ${monitors}`
  // With NOT EXISTS, a table that was empty would be scanned once for each row that is added to it.
  await sql`
    insert into pending_spans (customer_id, monitor_id, start_at, is_restart)
    select customer_id, monitor_id, now(), true from monitor_states
    where monitor_id in ${monitors} and watched_since is not null
    except select customer_id, monitor_id, now(), true from pending_spans where end_at is null`
  return await sql<RestartedState[]>`
    select customer_id, monitor_id, incident_id, state from monitor_states
    where monitor_id in ${monitors} for update`
}

/** Saves states without an incident, and requests a review of the monitors' warnings. */
export async function savePendingStates(
  sql: Sql,
  monitors: Omit<RestartedState, 'incident_id'>[],
): Promise<void> {
  await sql`
    with saved as (
      update monitor_states s set state = given.state, decision = given.state->>'decision',
        decision_reason = given.state->>'reason',
        decision_since = to_timestamp((given.state->>'decision_since_ms')::float8 / 1000),
        blocked = array(select jsonb_object_keys(given.state->'blocked')::uuid), incident_id = null,
        quiet = false, awaiting_proof = '{}', judge_at = null, late_since = null, returned_late = false,
        failing_locations = null
      from jsonb_to_recordset(${sql.json(monitors)}) as given (customer_id uuid, monitor_id uuid, state jsonb)
      where s.customer_id = given.customer_id and s.monitor_id = given.monitor_id
      returning s.customer_id, s.monitor_id)
    insert into finding_reviews (customer_id, monitor_id) select * from saved`
}
