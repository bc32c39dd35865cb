/** Opening, changing and ending incidents, and their log. Reading them for the API is in incidents.ts. */

import { storable } from '../../../common/storable.ts'
import type { IncidentEventType } from '../../contract/incidents/incidents.ts'
import type { QuorumRecord, VoteView } from '../../core/evaluation/evidence.ts'
import type { Cause } from '../../core/incidents/cause.ts'
import { type Key, keyTable, tableOf } from '../db/batch.ts'
import type { Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { namedDomain } from '../monitors/monitor-columns.ts'
import type { Tables } from '../tables.ts'
import { firstDiagnosisAt } from './diagnoses.ts'
import { readServers } from './servers.ts'

export type IncidentRow = Pick<Tables['incidents'], 'customer_id' | 'id' | 'kind' | 'resolved_at'> &
  Narrowed<Tables['incidents'], { cause: Cause; vantages: VoteView[] }> & {
    /** If unconfirmed: when the operator first acknowledged it. */
    put_off_at: Tables['incidents']['put_off_at']
  }

export type NewIncident = {
  id: string
  customer_id: string
  monitor_id: string
  code: string
  kind: 'down' | 'unconfirmed'
  since_at: number
  last_good_at: number | null
  first_fail_at?: number | null
  opened_at: number
  flapping: boolean
  witnessed_at?: number | null
  cause: Cause
  vantages: VoteView[]
  quorum?: QuorumRecord | undefined
  /** For an outage that ended before its detection. Its incident is never open, so another one may be. */
  end?: { resolved_at: number; last_fail_at: number; first_pass_at: number | null }
}

export async function insertIncidents(sql: Sql, incidents: readonly NewIncident[]): Promise<void> {
  const serverOf = await readServers(sql, incidents)
  const rows = incidents.map((incident) => ({ ...incident, ...incident.end, ...serverOf(incident) }))
  const time = (column: string) => sql`to_timestamp(${sql(column)} / 1000)`
  await sql`
    insert into incidents (customer_id, id, monitor_id, code, kind, since_at, last_good_at, opened_at,
      down_at, flapping, witnessed_at, cause, vantages, resolved_at, last_fail_at, first_pass_at, server,
      server_name, quorum, first_fail_at, domain, diagnose_at)
    select customer_id, id, monitor_id, code, kind, ${time('since_at')}, ${time('last_good_at')},
      ${time('opened_at')}, case when kind = 'down' then ${time('opened_at')} end, flapping,
      ${time('witnessed_at')}, cause, vantages, ${time('resolved_at')}, ${time('last_fail_at')},
      ${time('first_pass_at')}, server, server_name, quorum, ${time('first_fail_at')},
      (select ${namedDomain(sql)} from monitors m
        where m.customer_id = i.customer_id and m.id = i.monitor_id),
      coalesce(${firstDiagnosisAt(sql)}, now())
    from jsonb_to_recordset(${sql.json(rows)}) as i (customer_id uuid, id uuid, monitor_id uuid, code text,
      kind text, since_at float8, last_good_at float8, opened_at float8, flapping boolean,
      witnessed_at float8, cause jsonb, vantages jsonb, resolved_at float8, last_fail_at float8,
      first_pass_at float8, server text, server_name text, quorum jsonb, first_fail_at float8)`
}

/** Those that an open incident has. A code must be unambiguous on the phone. */
export async function findTakenCodes(sql: Sql, codes: readonly string[]): Promise<string[]> {
  const rows = await sql<{ code: string }[]>`
    select code from unnest(${[...codes]}::text[]) as w (code)
    -- Not as an index condition, or a plan from before the outage may scan all open incidents for each code.
    where exists (select from incidents where code = w.code and (resolved_at is null) is true offset 0)`
  return rows.map(({ code }) => code)
}

/**
 * Turns an unconfirmed incident into a confirmed outage. If `last_good_at` is null, the existing value is
 * kept if it lies between `good_from_ms` and the new `since_at`.
 */
export async function confirmIncident(
  sql: Sql,
  incident: {
    customer_id: string
    id: string
    since_at: number
    last_good_at: number | null
    first_fail_at?: number | null
    good_from_ms: number
    flapping: boolean
    cause: Cause
    vantages: VoteView[]
    quorum?: QuorumRecord | undefined
  },
): Promise<void> {
  const { server, server_name } = (await readServers(sql, [incident]))(incident)
  await sql`
    update incidents set kind = 'down', down_at = clock_timestamp(), server = ${server},
      server_name = ${server_name}, quorum = ${incident.quorum ? sql.json(incident.quorum) : null},
      since_at = ${incident.since_at}, first_fail_at = ${incident.first_fail_at ?? null},
      last_good_at = coalesce(${incident.last_good_at},
        case when last_good_at >= ${incident.good_from_ms} and last_good_at < ${incident.since_at}
          then last_good_at end),
      flapping = flapping or ${incident.flapping},
      cause = ${sql.json(incident.cause)}, vantages = ${sql.json(incident.vantages)}
    where customer_id = ${incident.customer_id} and id = ${incident.id}`
}

/** Refines the cause. Decisions and notifications that were already made are unaffected. */
export async function setIncidentCause(
  sql: Sql,
  customerId: string,
  incidentId: string,
  cause: Cause,
): Promise<void> {
  await sql`
    update incidents set cause = ${sql.json(cause)}
    where customer_id = ${customerId} and id = ${incidentId}`
}

const incidentColumns = (sql: Sql) =>
  sql`i.customer_id, i.id, i.kind, i.cause, i.vantages, i.resolved_at, i.put_off_at`

const byId = (rows: readonly IncidentRow[]) => new Map(rows.map((row) => [row.id, row]))

/** Returns those that had not ended yet. `closed` means that something other than test results ended them. */
export async function closeIncidents(
  sql: Sql,
  ends: readonly (Key & { now_ms: number })[],
  closed = false,
): Promise<Map<string, IncidentRow>> {
  if (ends.length === 0) return new Map()
  const asked = tableOf(sql, ends, {
    customer_id: ['uuid', ({ customer_id }) => customer_id],
    id: ['uuid', ({ id }) => id],
    at_ms: ['float8', ({ now_ms }) => now_ms],
  })
  return byId(
    await sql<IncidentRow[]>`
      update incidents i set resolved_at = to_timestamp(w.at_ms / 1000), closed = ${closed} from ${asked}
      where i.customer_id = w.customer_id and i.id = w.id and i.resolved_at is null
      returning ${incidentColumns(sql)}`,
  )
}

export async function readIncidents(sql: Sql, keys: readonly Key[]): Promise<Map<string, IncidentRow>> {
  if (keys.length === 0) return new Map()
  return byId(
    await sql<IncidentRow[]>`
      select ${incidentColumns(sql)} from ${keyTable(sql, keys)}
      cross join lateral (
        select * from incidents where customer_id = w.customer_id and id = w.id offset 0) i`,
  )
}

export const readIncident = async (sql: Sql, customer_id: string, id: string): Promise<IncidentRow | null> =>
  [...(await readIncidents(sql, [{ customer_id, id }])).values()][0] ?? null

type NewEvent = Pick<Tables['incident_events'], 'id' | 'customer_id' | 'incident_id'> &
  Narrowed<Tables['incident_events'], { type: IncidentEventType; detail: Record<string, unknown> }> & {
    at_ms: number
  }

export async function insertIncidentEvents(sql: Sql, events: NewEvent[]): Promise<void> {
  if (events.length === 0) return
  // Only an erasure reads whose names an event has.
  const rows = events.map(({ detail: { by_id, staff_id, to_ids, ...detail }, ...event }) => ({
    ...event,
    detail,
    by_id,
    staff_id,
    to_ids,
  }))
  await sql`
    insert into incident_events (customer_id, incident_id, id, at, type, detail, by_id, staff_id, to_ids)
    select customer_id, incident_id, id, to_timestamp(at_ms / 1000), type, detail, by_id, staff_id, to_ids
    from jsonb_to_recordset(${sql.json(storable(rows) as never)})
      as e (customer_id uuid, incident_id uuid, id uuid, at_ms float8, type text, detail jsonb, by_id uuid,
        staff_id uuid, to_ids jsonb)`
}
