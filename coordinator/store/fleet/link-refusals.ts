/** Refused attempts to connect, for the page of the probe that they named. */
import type { LinkRefusal, ProbeStanding } from '../../core/fleet/link-refusal.ts'
import type { Sql } from '../db/connection.ts'
import { isConnected } from './probes.ts'

export async function findStanding(sql: Sql, probeId: string): Promise<ProbeStanding | undefined> {
  const [row] = await sql<ProbeStanding[]>`
    select retired_at is not null as is_retired, public_key is not null as has_key, needs_new_token
    from probes where id = ${probeId}`
  return row
}

/**
 * Writes once a minute at most, even if the code or the address differs, because a stranger can vary both.
 * Returns whether it did. `abs` is for a clock that has been set back.
 */
export async function noteLinkRefusal(
  sql: Sql,
  probeId: string,
  refusal: Omit<LinkRefusal, 'at_ms'>,
): Promise<boolean> {
  const nowMs = sql`floor(extract(epoch from now()) * 1000)`
  const rows = await sql`
    update probes set link_refusal = ${sql.json(refusal)} || jsonb_build_object('at_ms', ${nowMs})
    where id = ${probeId}
      and (link_refusal is null or abs(${nowMs} - (link_refusal->>'at_ms')::numeric) >= 60000)
    returning id`
  return rows.length > 0
}

/** An old copy of a probe must not change the version of the process that is connected. */
export async function noteRefusedVersion(sql: Sql, probeId: string, version: string): Promise<void> {
  await sql`
    update probes set version = ${version} where id = ${probeId} and (${isConnected(sql)}) is not true`
}
