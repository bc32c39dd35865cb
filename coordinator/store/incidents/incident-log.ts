/** Opening, changing and ending incidents, and their log. Reading them for the API is in incidents.ts. */

import { storable } from '../../../common/storable.ts'
import type { IncidentEventType } from '../../contract/incidents/incidents.ts'
import type { VoteView } from '../../core/evaluation/evidence.ts'
import type { Cause } from '../../core/incidents/cause.ts'
import type { Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'
import { readServer } from './servers.ts'

export type IncidentRow = Pick<Tables['incidents'], 'customer_id' | 'id' | 'kind' | 'resolved_at'> &
  Narrowed<Tables['incidents'], { cause: Cause; vantages: VoteView[] }> & {
    /** If unconfirmed: when the operator first acknowledged it. */
    put_off_at: Tables['incidents']['put_off_at']
  }

export async function insertIncident(
  sql: Sql,
  incident: {
    id: string
    customer_id: string
    monitor_id: string
    code: string
    kind: 'down' | 'unconfirmed'
    since_at: number
    last_good_at: number | null
    opened_at: number
    flapping: boolean
    witnessed_at?: number | null
    cause: Cause
    vantages: VoteView[]
    /** For an outage that ended before its detection. Its incident is never open, so another one may be. */
    end?: { resolved_at: number; last_fail_at: number; first_pass_at: number | null }
  },
): Promise<void> {
  const { resolved_at, last_fail_at, first_pass_at } = incident.end ?? {
    resolved_at: null,
    last_fail_at: null,
    first_pass_at: null,
  }
  const { server, server_name } = await readServer(sql, incident.customer_id, incident.vantages)
  await sql`
    insert into incidents (customer_id, id, monitor_id, code, kind, since_at, last_good_at, opened_at,
      down_at, flapping, witnessed_at, cause, vantages, resolved_at, last_fail_at, first_pass_at, server,
      server_name)
    values (${incident.customer_id}, ${incident.id}, ${incident.monitor_id}, ${incident.code},
      ${incident.kind}, ${incident.since_at}, ${incident.last_good_at}, ${incident.opened_at},
      ${incident.kind === 'down' ? incident.opened_at : null}, ${incident.flapping},
      ${incident.witnessed_at ?? null}, ${sql.json(incident.cause)}, ${sql.json(incident.vantages)},
      ${resolved_at}, ${last_fail_at}, ${first_pass_at}, ${server}, ${server_name})`
}

/** True if no open incident has this code, so that it is unambiguous on the phone. */
export async function codeIsFree(sql: Sql, code: string): Promise<boolean> {
  const rows = await sql`select 1 from incidents where code = ${code} and resolved_at is null`
  return rows.length === 0
}

/**
 * Turns an unconfirmed incident into a confirmed outage. If `last_good_at` is null, the existing value is
 * kept, unless it is later than the new `since_at`.
 */
export async function confirmIncident(
  sql: Sql,
  incident: {
    customer_id: string
    id: string
    since_at: number
    last_good_at: number | null
    flapping: boolean
    cause: Cause
    vantages: VoteView[]
  },
): Promise<void> {
  const { server, server_name } = await readServer(sql, incident.customer_id, incident.vantages)
  await sql`
    update incidents set kind = 'down', down_at = clock_timestamp(), server = ${server},
      server_name = ${server_name},
      since_at = ${incident.since_at},
      last_good_at = coalesce(${incident.last_good_at},
        case when last_good_at < ${incident.since_at} then last_good_at end),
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

/** False if it had already ended. `closed` means that something other than test results ended it. */
export async function closeIncident(
  sql: Sql,
  customerId: string,
  incidentId: string,
  atMs: number,
  closed = false,
): Promise<boolean> {
  const { count } = await sql`
    update incidents set resolved_at = ${atMs}, closed = ${closed}
    where customer_id = ${customerId} and id = ${incidentId} and resolved_at is null`
  return count > 0
}

export async function readIncident(
  sql: Sql,
  customerId: string,
  incidentId: string,
): Promise<IncidentRow | null> {
  const [row] = await sql<IncidentRow[]>`
    select customer_id, id, kind, cause, vantages, resolved_at, put_off_at from incidents
    where customer_id = ${customerId} and id = ${incidentId}`
  return row ?? null
}

type NewEvent = Pick<Tables['incident_events'], 'id' | 'customer_id' | 'incident_id'> &
  Narrowed<Tables['incident_events'], { type: IncidentEventType; detail: Record<string, unknown> }> & {
    at_ms: number
  }

export async function insertIncidentEvents(sql: Sql, events: NewEvent[]): Promise<void> {
  if (events.length === 0) return
  await sql`
    insert into incident_events (customer_id, incident_id, id, at, type, detail)
    select customer_id, incident_id, id, to_timestamp(at_ms / 1000), type, detail
    from jsonb_to_recordset(${sql.json(storable(events) as never)})
      as e (customer_id uuid, incident_id uuid, id uuid, at_ms float8, type text, detail jsonb)`
}
