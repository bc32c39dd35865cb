/** Records refused forwards, so that those of different customers can be compared. */

import type { BatchRecords } from '../../../core/ingest/step-retries.ts'
import { refusalOf } from '../../../core/monitors/forwards/refusals.ts'
import type { Sql } from '../../../store/db/connection.ts'
import {
  listSharedRefusals,
  requestReviewsOfRefused,
  saveRefusals,
} from '../../../store/monitors/forward-refusals.ts'

export async function noteRefusals(sql: Sql, results: BatchRecords['results']): Promise<void> {
  const refusals = results.flatMap(({ customer_id, monitor_id, detail }) => {
    const refusal = refusalOf(detail)
    return refusal === undefined ? [] : { ...refusal, customer_id, monitor_id }
  })
  if (refusals.length > 0) await saveRefusals(sql, refusals)
}

/**
 * Withdraws the warnings of customers whose refusal has turned out to be the mailbox's fault. It reads all
 * refusals, so it is a job, and no batch of results waits for it.
 */
export async function compareRefusals(sql: Sql): Promise<void> {
  const likenesses = (await listSharedRefusals(sql)).map(({ likeness }) => likeness)
  if (likenesses.length > 0) await requestReviewsOfRefused(sql, likenesses)
}
