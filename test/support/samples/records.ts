/**
 * Inserts rows as the flows would: enrolled probes, assignments, results, incidents and notifications. For
 * tests of the code that reads them.
 */

import { isoTime } from '../../../common/durations.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { createKeyPair } from '../../../common/wire/keys.ts'
import type { Outcome } from '../../../common/wire/results.ts'
import { newIncident } from '../../../coordinator/core/evaluation/confirmation.ts'
import { initialMonitorState } from '../../../coordinator/core/evaluation/evaluate.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { insertAssignments } from '../../../coordinator/store/fleet/assignments.ts'
import { insertResults } from '../../../coordinator/store/history/insert-results.ts'
import { insertIncidentEvents, insertIncidents } from '../../../coordinator/store/incidents/incident-log.ts'
import { insertNotifications } from '../../../coordinator/store/notifications/outbox.ts'
import { saveWarning } from '../../../coordinator/store/warnings/warnings.ts'
import { uptimeOf } from '../evaluation/uptime.ts'
import { testPlan } from '../probe/plans.ts'

const newId = () => uuidv7(systemRuntime)

export type RecordedMonitor = { id: string; customer_id: string }

/** A probe that has enrolled and is connected. */
export async function addProbe(
  sql: Sql,
  region: string,
  name = `probe-${region}`,
): Promise<{ id: string; region: string }> {
  const id = newId()
  const { x, kid } = createKeyPair()
  // Not by the store's functions, because the benchmark also fills the database of an earlier release.
  await sql`
    insert into probes (id, name, region, session_id, coordinator_id, connected_at,
      last_seen_at, enrolled_at, public_key, key_id, return_address, version)
    values (${id}, ${name}, ${region}, ${newId()}, ${newId()}, now(), now(), now(), ${x}, ${kid},
      ${`rt@${region}.probe.example`}, '1.0.0')`
  return { id, region }
}

export async function addAssignment(
  sql: Sql,
  monitor: RecordedMonitor,
  probeId: string,
  phase_ms = 0,
): Promise<void> {
  const plan = testPlan({ monitor_id: monitor.id, target: { address: 'scout@x.example' } })
  const rate = { generation: 1, epoch_ms: systemRuntime.wallMs(), phase_ms, first_slot: 0, last_slot: null }
  await insertAssignments(sql, [
    { id: newId(), customer_id: monitor.customer_id, probe_id: probeId, ...rate, plan },
  ])
}

export async function addResult(
  sql: Sql,
  monitor: RecordedMonitor,
  probe: { id: string; region: string },
  result: { outcome: Outcome; startedMs: number; rttMs?: number },
): Promise<string> {
  const id = newId()
  const { outcome, startedMs, rttMs = null } = result
  await insertResults(sql, probe, [
    {
      id,
      customer_id: monitor.customer_id,
      monitor_id: monitor.id,
      generation: 1,
      cause: 'slot',
      job_id: null,
      attempt: 1,
      first_test_id: null,
      slot: 0,
      slot_at: startedMs,
      started_at: startedMs,
      sent_at: startedMs + 200,
      returned_at: rttMs === null ? null : startedMs + rttMs,
      finished_at: startedMs + (rttMs ?? 600_000),
      outcome,
      rtt_ms: rttMs,
      stages: [{ name: 'connect', ms: 12.5 }],
      stamp_at: rttMs === null ? null : startedMs + 300,
      clock_offset_ms: 1.25,
      ...uptimeOf(startedMs, startedMs + (rttMs ?? 600_000)),
      detail: { mx: 'mx.x.example', server_words: '250 ok' },
    },
  ])
  return id
}

/** Moves the compact results to `full_results`, where a test can change or delete them. */
export async function unpackResults(admin: Sql): Promise<void> {
  await admin`
    with moved as (delete from compact_results)
    insert into full_results select * from results except select * from full_results`
}

/**
 * An open incident with one event, and one notification each to the customer's contact and the operator. Its
 * monitor is down.
 */
export async function addIncident(
  sql: Sql,
  monitor: RecordedMonitor,
  probeId: string,
  code: string,
): Promise<{ id: string; pageId: string; operatorNotificationId: string }> {
  const { customer_id, id: monitor_id } = monitor
  const nowMs = systemRuntime.wallMs()
  const incident = { customer_id, id: newId() }
  const vote = {
    probe_id: probeId,
    region: 'eu',
    vote: 'fail',
    reason: 'failed',
    outcome: 'timeout',
    test_id: null,
  } as const
  const cause = {
    outcome: 'timeout',
    place: 'accepted_then_lost',
    text: 'mail accepted, not back in 10 min',
    facts: { code: 'nothing', timeout_s: 600 },
  } as const
  await insertIncidents(sql, [
    {
      ...incident,
      monitor_id,
      code,
      kind: 'down',
      since_at: nowMs - 700_000,
      last_good_at: nowMs - 1_900_000,
      opened_at: nowMs,
      flapping: false,
      cause,
      vantages: [vote],
    },
  ])
  const progress = {
    last: { step: 0, round: 0, taken_ms: nowMs },
    next: { step: 1, round: 0, due_ms: nowMs + 600_000 },
    screened: 'down',
  }
  await sql`
    insert into escalations (customer_id, subject_id, owner_id, monitor_id, held, progress)
    values (${customer_id}, ${incident.id}, ${customer_id}, ${monitor_id}, false, ${sql.json(progress)})`
  await insertIncidentEvents(sql, [
    { customer_id, incident_id: incident.id, id: newId(), at_ms: nowMs, type: 'opened', detail: { code } },
  ])
  const notification = {
    customer_id,
    about_id: customer_id,
    incident_id: incident.id,
    kind: 'down' as const,
    step: 0,
    round: 0,
    contact_method_id: null,
    finding_id: null,
    channel: 'sms' as const,
  }
  const text = `DOWN ${code} since ${isoTime(nowMs)}`
  const shown = { address: '+61412345678', text, facts: { type: 'text', text } as const }
  const pageId = newId()
  const operatorNotificationId = newId()
  await insertNotifications(
    sql,
    [
      { ...notification, ...shown, id: pageId, recipient: newId() },
      { ...notification, ...shown, id: operatorNotificationId, recipient: 'operator', kind: 'unconfirmed' },
    ],
    nowMs,
  )
  const state = {
    ...initialMonitorState(nowMs),
    watched: true,
    decision: 'down',
    incident: newIncident('down', nowMs - 700_000, nowMs),
  }
  await sql`
    update monitor_states set state = ${sql.json(state as never)}, decision = 'down',
      incident_id = ${incident.id}
    where monitor_id = ${monitor_id}`
  return { id: incident.id, pageId, operatorNotificationId }
}

/** An open warning about a mailbox. Returns its id. */
export async function addWarning(
  sql: Sql,
  { customer_id, id: monitor_id }: RecordedMonitor,
): Promise<string> {
  const id = newId()
  await saveWarning(sql, {
    customer_id,
    id,
    subject_id: monitor_id,
    kind: 'near_limit',
    key: 'messages',
    urgency: 'normal',
    facts: { what: 'messages', value: 9, limit: 5, level: 'warn', probe_id: newId(), region: 'eu' },
    since_ms: Date.now(),
    opened_ms: Date.now(),
    pending_seen_ms: null,
    unobserved_since_ms: null,
    gone_ms: null,
    flapping: false,
    closed_ms: null,
    close_reason: null,
    muted_ms: null,
    muted_by: null,
    notified: false,
    acknowledged_ms: null,
    acknowledged_by: null,
    escalates: false,
  })
  return id
}
