/** Requests are made through the API, and sent by the coordinator that holds the probe's session. */
import {
  type ParamsOf,
  type RequestKind,
  type ResultOf,
  requestKinds,
} from '../../../common/wire/requests.ts'
import { announce } from '../db/announce.ts'
import type { Part, Sql } from '../db/connection.ts'
import { isConnected } from './probes.ts'

type Request<K extends RequestKind> = { id: string; kind: K; params: ParamsOf<K> }

/** One that is not running, and has neither a result nor an error, was not answered in time. */
export type RequestRow<K extends RequestKind> = Request<K> & {
  created_at: number
  is_running: boolean
  result: ResultOf<K> | null
  error: string | null
}

const isRunning = (sql: Sql): Part => sql`(result is null and error is null and answer_by > now())`

export async function readRequestability(sql: Sql, probeId: string) {
  const [row] = await sql<{ is_connected: boolean }[]>`
    select (retired_at is null and ${isConnected(sql)}) is true as is_connected
    from probes where id = ${probeId}`
  return row
}

/** Replaces the probe's previous request of that kind. Returns false if that is still running. */
export async function insertRequest<K extends RequestKind>(
  sql: Sql,
  probeId: string,
  { id, kind, params }: Request<K>,
): Promise<boolean> {
  await sql`delete from probe_requests where probe_id = ${probeId} and kind = ${String(kind)}
    and not ${isRunning(sql)}`
  const inserted = await sql`
    insert into probe_requests (id, probe_id, kind, params, answer_by)
    values (${id}, ${probeId}, ${String(kind)}, ${sql.json(params as ParamsOf<RequestKind>)},
      now() + ${Number(requestKinds[kind].msMax)} * interval '1 millisecond')
    on conflict do nothing returning id`
  if (inserted.length > 0) await announce(sql, 'probe', { probe_id: probeId, requests: true })
  return inserted.length > 0
}

/** Each probe's latest request of that kind, newest first. */
export function listRequests<K extends RequestKind>(sql: Sql, kind: K) {
  return sql<(RequestRow<K> & { probe_id: string; probe_name: string })[]>`
    select r.id, kind, params, r.created_at, ${isRunning(sql)} as is_running, result, error, probe_id,
      p.name as probe_name
    from probe_requests r join probes p on p.id = r.probe_id
    where kind = ${String(kind)} order by r.created_at desc`
}

/** The probe's latest request of that kind. */
export async function findRequest<K extends RequestKind>(
  sql: Sql,
  probeId: string,
  kind: K,
): Promise<RequestRow<K> | undefined> {
  const [row] = await sql<RequestRow<K>[]>`
    select id, kind, params, created_at, ${isRunning(sql)} as is_running, result, error from probe_requests
    where probe_id = ${probeId} and kind = ${String(kind)}`
  return row
}

export const readOpenRequests = (sql: Sql, probeId: string) =>
  sql<(Request<RequestKind> & { answer_by: number })[]>`
    select id, kind, params, answer_by from probe_requests where probe_id = ${probeId} and ${isRunning(sql)}`

export async function saveResponse(
  sql: Sql,
  id: string,
  { result, error }: { result?: ResultOf<RequestKind>; error?: string },
): Promise<void> {
  await sql`
    update probe_requests set result = ${result === undefined ? null : sql.json(result)},
      error = ${error ?? null}
    where id = ${id} and ${isRunning(sql)}`
}
