/** Notifies the operator when a probe skips tests at its relay's cap, once for as long as that lasts. */
import { dayMs } from '../../../common/durations.ts'
import { relayCapOf } from '../../../common/wire/relay-cap.ts'
import { noteCapped } from '../../store/fleet/relay-caps.ts'
import type { AdmittedResult } from '../../store/history/compact-form.ts'
import { type DatabaseContext, inTransaction } from '../context.ts'
import { writeNotices } from '../notifications/write-notifications.ts'

/** After this long without a skipped test, the next one is reported again. */
const quietMs = dayMs

export async function noteRelayCaps(
  context: DatabaseContext,
  probeId: string,
  results: readonly AdmittedResult[],
): Promise<void> {
  const [capped] = results.flatMap(({ outcome, detail, customer_id }) => {
    const per_hour = outcome === 'not_run' ? relayCapOf(detail) : null
    return per_hour === null ? [] : { customer_id, per_hour }
  })
  if (capped === undefined) return
  await inTransaction(context, async (tx) => {
    const news = await noteCapped(tx.sql, probeId, capped, quietMs)
    if (news !== undefined) await writeNotices(tx, null, { type: 'relay_capped', ...news })
  })
}
