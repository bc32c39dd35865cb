/** The restores that this database has been through. */
import type { LinkRefusalCode } from '../../core/fleet/link-refusal.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import type { Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'

/** Anybody can try to connect with a made-up id. */
export const unknownProbesMax = 50

const needsEnrolment: LinkRefusalCode[] = ['key_unknown', 'not_enrolled']

/**
 * For a backup that has just been loaded, while it still has its `coordinators`. The schema may be that of
 * the first release.
 */
export async function logRestore(sql: Sql, id: string, made_at: string): Promise<{ was_running: boolean }> {
  // The margin is for a database whose clock differs from that of the host which made the backup.
  const running = await sql`
    select from coordinators where seen_at > ${made_at}::text::timestamptz - interval '30 seconds'`
  const was_running = running.length > 0
  await sql`
    insert into audit_log (id, actor, action, object, detail)
    values (${id}, 'Mailscout', 'backup.restore', ${`backup ${id}`},
      ${sql.json({ name: `from ${made_at}`, made_at, was_running })})`
  return { was_running }
}

/** At every start. Until the first one, the former coordinator may have taken results. */
export async function adoptRestores(sql: Sql): Promise<void> {
  await sql`
    insert into restores (id, backup_at, restored_at, was_running, lost_until, kept_since)
    select id, made_at, at, was_running, now(), (
      select coalesce(jsonb_object_agg(p.id, now()), '{}') from probes p
      where was_running and p.retired_at is null and p.last_seen_at > made_at - interval '5 minutes'
        and exists (select from assignments a where a.probe_id = p.id and a.withdrawn_at is null))
    from audit_log, jsonb_to_record(detail) as logged (made_at timestamptz, was_running boolean)
    where action = 'backup.restore' and not exists (select from restores r where r.id = audit_log.id)
    on conflict do nothing`
}

export type RefusedProbe = { id: string; address: string | null; at_ms: number }

export type RestoreRow = Pick<Tables['restores'], 'id' | 'backup_at' | 'restored_at' | 'was_running'> &
  Narrowed<Tables['restores'], { unknown_probes: RefusedProbe[] }> & {
    /** Those that are known, but with another key or none. Connecting or re-enrolling clears a refusal. */
    refused_probes: (RefusedProbe & { name: string })[]
  }

/** Newest first. */
export const listUndismissedRestores = (sql: Sql) => sql<RestoreRow[]>`
  select id, backup_at, restored_at, was_running, unknown_probes, (
    select coalesce(
      jsonb_agg(link_refusal || jsonb_build_object('id', p.id, 'name', name) order by name), '[]')
    from probes p
    where link_refusal->>'code' = any(${needsEnrolment}::text[]) and retired_at is null
      and p.id <> ${builtInProbeId}
      and to_timestamp((link_refusal->>'at_ms')::float8 / 1000) >= date_trunc('second', r.restored_at))
    as refused_probes
  from restores r where dismissed_at is null order by id desc`

/** Writes once for each id, and only while a restore is shown. */
export async function noteUnknownProbe(sql: Sql, id: string, address: string | null): Promise<void> {
  await sql`
    update restores set unknown_probes = unknown_probes || (${sql.json({ id, address })}::jsonb
      || jsonb_build_object('at_ms', floor(extract(epoch from now()) * 1000)))
    where dismissed_at is null and jsonb_array_length(unknown_probes) < ${unknownProbesMax}
      and not unknown_probes @> ${sql.json([{ id }])}::jsonb`
}

export async function lockRestore(sql: Sql, id: string) {
  const [row] = await sql<Pick<Tables['restores'], 'backup_at' | 'dismissed_at'>[]>`
    select backup_at, dismissed_at from restores where id = ${id} for update`
  return row
}

export async function markDismissed(sql: Sql, id: string): Promise<void> {
  await sql`update restores set dismissed_at = now() where id = ${id}`
}
