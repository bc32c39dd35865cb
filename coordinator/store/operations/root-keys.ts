/** What the database knows about the root key, which itself is only in the coordinators' folders. */
import { signerOf } from '../../../common/mail/jws.ts'
import type { Named, Some } from '../../core/operations/readiness/item.ts'
import type { RootKeyRecord } from '../../core/operations/root-key.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import type { Tables } from '../tables.ts'

export async function readRootKeyRecord(sql: Sql): Promise<RootKeyRecord> {
  const { certificates, ...record } = only(
    await sql<(Omit<RootKeyRecord, 'certifying'> & { certificates: string[] })[]>`
      select (select thumbprint from root_keys where is_current) as current,
        array(select thumbprint from root_keys where not is_current) as replaced,
        exists (select from probes where enrolled_at is not null and retired_at is null)
          as has_enrolled_probes,
        array(
          select certificate from probe_certificates c join probes p on p.id = c.probe_id
          where p.retired_at is null) as certificates`,
  )
  return { ...record, certifying: [...new Set(certificates.flatMap((one) => signerOf(one) ?? []))] }
}

/** A first start makes the operator's API key, and does so after the root key. */
export async function hasStartedBefore(sql: Sql): Promise<boolean> {
  return (await sql`select from api_keys limit 1`).length > 0
}

/** When the last certificate of each probe in service ends or ended. */
export const listCertificateEnds = (sql: Sql) =>
  sql<{ probe: Named; until_ms: number }[]>`
    select json_build_object('id', p.id, 'name', p.name) as probe, max(not_after) as until_ms
    from probes p join probe_certificates c on c.probe_id = p.id
    where p.retired_at is null group by p.id order by p.name`

export async function isReplacedRootKey(sql: Sql, thumbprint: string): Promise<boolean> {
  return (await sql`select from root_keys where thumbprint = ${thumbprint} and not is_current`).length > 0
}

/** `former`: the keys that were in use until now, as far as they are known. */
export async function saveRootKey(sql: Sql, current: string, former: readonly string[]): Promise<void> {
  await sql`update root_keys set is_current = false`
  await sql`
    insert into root_keys (thumbprint, is_current)
    select thumbprint, thumbprint = ${current} from unnest(${[...former, current]}::text[]) thumbprint
    on conflict do nothing`
}

/** Until the transaction ends, nobody else creates or replaces the root key. */
export async function lockRootKeys(sql: Sql): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtext('root keys'))`
}

export async function isCoordinatorRunning(sql: Sql): Promise<boolean> {
  return (await sql`select from coordinators where seen_at > now() - interval '10 seconds'`).length > 0
}

/**
 * Deletes all certificates and ends all sessions. The probes keep their own keys, so only they can use their
 * new tokens, and they stay enrolled, so they keep their assignments. Returns the probes in service.
 */
export async function decertifyProbes(sql: Sql): Promise<Pick<Tables['probes'], 'id' | 'name'>[]> {
  await sql`delete from probe_certificates`
  await sql`update probes set needs_new_token = true, session_id = null where public_key is not null`
  return await sql<Named[]>`select id, name from probes where retired_at is null order by name`
}

const namedMax = 5

/** Counted by their warnings, which have an index. The monitors' states have none. */
export async function nameOutdatedResponders(sql: Sql): Promise<Some<Named>> {
  const rows = await sql<(Named & { total: number })[]>`
    select m.id, m.name, count(*) over ()::int as total
    from findings f join monitors m on m.customer_id = f.customer_id and m.id = f.monitor_id
    where f.kind = 'responder_outdated' and f.closed_at is null
    order by m.id limit ${namedMax}`
  return { count: rows[0]?.total ?? 0, first: rows.map(({ id, name }) => ({ id, name })) }
}
