import type { QueueFigures } from '../../../common/wire/server-report.ts'
import { queueStepS } from '../../contract/reporters/queue-history.ts'
import type { Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'

export type QueueSample = Omit<Tables['queue_samples'], 'reporter_id'>

export async function saveQueueSample(sql: Sql, reporterId: string, queue: QueueFigures): Promise<void> {
  const { messages, deferred, held, oldest_s, is_partial } = queue
  await sql`
    insert into queue_samples as known (reporter_id, at, messages, deferred, held, oldest_s, is_partial)
    values (${reporterId}, date_bin(${queueStepS} * interval '1 second', now(), 'epoch'), ${messages},
      ${deferred}, ${held}, ${oldest_s}, ${is_partial})
    on conflict (reporter_id, at) do update set messages = greatest(known.messages, excluded.messages),
      deferred = greatest(known.deferred, excluded.deferred), held = greatest(known.held, excluded.held),
      oldest_s = greatest(known.oldest_s, excluded.oldest_s),
      is_partial = known.is_partial or excluded.is_partial`
}

/** Oldest first. The caller has checked whose reporter it is. */
export const readQueueSamples = (sql: Sql, reporterId: string, fromMs: number): Promise<QueueSample[]> =>
  sql<QueueSample[]>`
    select at, messages, deferred, held, oldest_s, is_partial from queue_samples
    where reporter_id = ${reporterId} and at >= ${fromMs} order by at`
