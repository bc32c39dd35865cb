/** The coordinator's part of follow-up tests: it learns when a reply is overdue. */
import { overdueSOf } from '../../core/monitors/reply-history.ts'
import { announce, announceAll } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { ClaimedMonitor } from '../../store/evaluation/evaluation.ts'
import { readReplyHistories, saveOverdue } from '../../store/monitors/follow-ups.ts'

export async function learnOverdue(sql: Sql, monitors: readonly ClaimedMonitor[]): Promise<void> {
  const historyOf = await readReplyHistories(sql, monitors)
  const changed = monitors.flatMap((monitor) => {
    const overdue_s = overdueSOf(historyOf(monitor))
    return overdue_s === monitor.rules.overdue_s ? [] : { ...monitor, overdue_s }
  })
  if (changed.length === 0) return
  const saved = await saveOverdue(sql, changed)
  await announce(sql, 'assign')
  await announceAll(
    sql,
    'live',
    saved.map((monitor) => ({ kind: 'monitor', ...monitor })),
  )
}
