/** The row of the probe that `mailscout serve` runs. */
import { builtInProbeId } from '../../core/operations/built-in.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import type { Tables } from '../tables.ts'
import { isConnected } from './probes.ts'

/** False if it already exists. Adds a suffix if the operator has given the name to another probe. */
export async function insertBuiltInProbe(sql: Sql, name: string, region: string): Promise<boolean> {
  const { count } = await sql`
    insert into probes (id, name, region)
    select ${builtInProbeId}, ${name} || case when exists (select from probes where name = ${name})
      then ' ' || left(md5(now()::text), 4) else '' end, ${region}
    on conflict do nothing`
  return count > 0
}

/** `is_elsewhere`: it is connected to another coordinator that is alive. */
type BuiltInRow = Pick<Tables['probes'], 'public_key'> & { is_retired: boolean; is_elsewhere: boolean }

export const readBuiltInProbe = async (sql: Sql, coordinatorId: string): Promise<BuiltInRow> =>
  only(
    await sql<BuiltInRow[]>`
      select public_key, retired_at is not null as is_retired,
        coalesce(${isConnected(sql)}, false) and exists (
          select from coordinators c
          where c.id = p.coordinator_id and c.id <> ${coordinatorId}
            and c.seen_at > now() - interval '10 seconds') as is_elsewhere
      from probes p where id = ${builtInProbeId}`,
  )

/** After a change of its account, which has no `probe_mail.applied_at` to mark them as outdated. */
export async function forgetBuiltInChecks(sql: Sql): Promise<void> {
  await sql`delete from probe_requests where probe_id = ${builtInProbeId} and kind = 'doctor'`
}
