/** Finds the subjects that may be in a group with some others, without reading all that their owner has. */
import type { LiveSubject } from '../../core/alerting/failed-runs.ts'
import { linksOf } from '../../core/alerting/groups.ts'
import { countLive, listLinked, listLive } from '../../store/alerting/subjects.ts'
import type { Sql } from '../../store/db/connection.ts'

/** Up to this many are read sooner than searched. So is a larger group, which takes several searches. */
const fewMax = 40
/** A search looks at each of the owner's subjects. More must count towards `limit`, and so go to a worker. */
const searchedMax = 2000

/** Returns at least those in `ids` and their groups, unless there are more than `limit`. */
export async function findGroups(
  sql: Sql,
  ownerId: string,
  ids: readonly string[],
  limit: number | null,
): Promise<LiveSubject[]> {
  const count = ids.length <= fewMax ? await countLive(sql, ownerId, searchedMax) : 0
  if (count > fewMax && count < searchedMax) {
    let found: LiveSubject[] = await listLive(sql, ownerId, ids, fewMax, 0)
    // Links are transitive, so each search starts from all that have been found.
    while (found.length <= fewMax) {
      const linked = await listLinked(sql, ownerId, ids, linksOf(found), fewMax + 1)
      if (linked.length <= found.length) return linked
      found = linked
    }
  }
  return await listLive(sql, ownerId, ids, limit)
}
