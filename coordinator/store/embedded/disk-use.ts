/** The free disk space of the embedded database, and the size of its growing tables. */
import { statfs } from 'node:fs/promises'
import { fileCalls } from '../../../common/host/file-calls.ts'
import type { DiskUse } from '../../core/operations/disk-use.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { defaultRetentionDays } from '../history/result-weeks.ts'
import { chosenFolder } from './place.ts'

export async function readDiskUse(
  sql: Sql,
  { dataDir, retentionDays }: { dataDir: string; retentionDays: number | null },
): Promise<DiskUse> {
  const folder = await fileCalls.run(dataDir, () => chosenFolder(dataDir))
  const { bavail, bsize } = await fileCalls.run(dataDir, () => statfs(folder))
  // The size is null if the table has just been dropped.
  const weeks = await sql<DiskUse['weeks'][number][]>`
    select to_date(right(relname, 8), 'YYYYMMDD')::timestamp at time zone 'UTC' as until_ms,
      coalesce(sum(pg_total_relation_size(c.oid)), 0)::int8 as bytes
    from pg_inherits join pg_class c on c.oid = inhrelid
    where inhparent in ('full_results'::regclass, 'compact_results'::regclass) and relname <> 'results_apart'
    group by 1 order by 1`
  const others = only(
    await sql<Pick<DiskUse, 'rollup_bytes' | 'began_ms'>[]>`
      select pg_total_relation_size('rollups') as rollup_bytes, min(enrolled_at) as began_ms from probes`,
  )
  const retention_days = retentionDays ?? (await defaultRetentionDays(sql))
  return { folder, free_bytes: bavail * bsize, weeks: [...weeks], ...others, retention_days }
}
