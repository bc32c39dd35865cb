/** A probe's assignments, bucket by bucket (hub/assignment-chunks.ts), and its manifest. */
import type { Assignment } from '../../../common/wire/assignment.ts'
import type { Part, Sql } from '../db/connection.ts'

/** `buckets` lists buckets by their first `spot`. Each covers `width` positions. */
export type WantedBuckets = { probeId: string; width: number; buckets: number[] }

const assignmentsOf = (sql: Sql, probeId: string): Part =>
  sql`assignments where probe_id = ${probeId} and withdrawn_at is null`

const onBucket = (sql: Sql, { probeId, width }: WantedBuckets): Part =>
  sql`${assignmentsOf(sql, probeId)} and spot >= bucket and spot < bucket + ${width}`

export async function countAssignments(sql: Sql, probeId: string): Promise<number> {
  const [row] = await sql<{ count: number }[]>`select count(*) from ${assignmentsOf(sql, probeId)}`
  return row?.count ?? 0
}

type Marked = { bucket: number; size: number; mark: string | null }

/** `mark` is a checksum of the bucket's content. Only `last_slot` ever changes in an assignment. */
export const markBuckets = (sql: Sql, wanted: WantedBuckets): Promise<Marked[]> =>
  sql<Marked[]>`
    select * from unnest(${wanted.buckets}::int[]) bucket cross join lateral (
      select count(*) as size, sum(hashtextextended(concat(id, last_slot), 0)) as mark
      from ${onBucket(sql, wanted)}) marked`

type Bucket = { bucket: number; assignments: Assignment[] | null }

export const readBuckets = (sql: Sql, wanted: WantedBuckets): Promise<Bucket[]> =>
  sql<Bucket[]>`
    select bucket, (
      select json_agg(a order by id) from (
        select id, generation, epoch_ms, phase_ms, first_slot, last_slot, plan, customer_id
        from ${onBucket(sql, wanted)}) a
      ) as assignments
    from unnest(${wanted.buckets}::int[]) bucket`

/** Returns the manifest version for this content, and increments it if the content has changed. */
export async function versionManifest(sql: Sql, probeId: string, hash: string): Promise<number> {
  const [row] = await sql<{ version: number }[]>`
    update probes set manifest_hash = ${hash},
      manifest_version = manifest_version + (manifest_hash is distinct from ${hash})::int
    where id = ${probeId} returning manifest_version as version`
  return row?.version ?? 0
}
