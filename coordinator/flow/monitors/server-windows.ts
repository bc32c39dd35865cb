/** Keeps the customers' windows in line with a server window, as monitors come and go and when it ends. */
import { uuidv7 } from '../../../common/runtime.ts'
import { reviewDelayMs, type Share, shareChanges } from '../../core/monitors/server-windows.ts'
import { reviewCustomers } from '../../store/alerting/reviews.ts'
import { announceAll } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import {
  claimDueServerWindows,
  readShares,
  rescheduleShares,
  type ServerWindowRow,
  saveServerWindow,
  saveShares,
  selectShares,
  serverWindowsToReview,
} from '../../store/monitors/server-windows.ts'
import type { Transaction } from '../context.ts'
import { oneByOne, type Queue } from '../queues/queue.ts'

export const isOpen = ({ ends_at, now_ms }: ServerWindowRow): boolean => ends_at > now_ms

export const serverWindowQueue = (): Queue<ServerWindowRow> => ({
  rows: serverWindowsToReview,
  title: 'Server window',
  claim: claimDueServerWindows,
  keyOf: ({ id }) => id,
  handle: oneByOne(applyServerWindow),
})

/** Saves the locked window, and returns it with its new counts. One that has ended keeps its last counts. */
export async function applyServerWindow(
  { sql, runtime }: Transaction,
  window: ServerWindowRow,
  { hasNewEnd = false } = {},
): Promise<ServerWindowRow> {
  const wanted = isOpen(window) ? await selectShares(sql, window) : []
  const changes = shareChanges(await readShares(sql, window.id), wanted, () => uuidv7(runtime))
  await saveShares(sql, window, changes)
  if (hasNewEnd) await rescheduleShares(sql, window)
  await announceChange(sql, hasNewEnd ? [...changes.affected, ...wanted] : changes.affected)
  if (!isOpen(window)) {
    await saveServerWindow(sql, window, null)
    return window
  }
  const monitors = wanted.reduce((sum, { monitor_ids }) => sum + monitor_ids.length, 0)
  const counted = { ...window, monitors, customers: wanted.length }
  const nowMs = await databaseNowMs(sql)
  await saveServerWindow(sql, counted, Math.min(window.ends_at, nowMs + reviewDelayMs(nowMs - window.now_ms)))
  return counted
}

/** Open incidents are held or released, and dashboards show which monitors are in maintenance. */
async function announceChange(sql: Sql, shares: readonly Share[]): Promise<void> {
  if (shares.length === 0) return
  await reviewCustomers(
    sql,
    shares.map(({ customer_id }) => customer_id),
  )
  await announceAll(
    sql,
    'live',
    shares.flatMap(({ customer_id, monitor_ids }) =>
      monitor_ids.map((id) => ({ kind: 'monitor' as const, customer_id, id })),
    ),
  )
}
