/** The coordinator's part of follow-up tests: it learns when a reply is overdue. */
import { overdueSOf } from '../../core/monitors/reply-history.ts'
import { timeChange } from '../../core/monitors/settings/changes.ts'
import { announce, announceAll } from '../../store/db/announce.ts'
import type { ClaimedMonitor } from '../../store/evaluation/evaluation.ts'
import { readReplyHistories, saveOverdue } from '../../store/monitors/follow-ups.ts'
import type { Transaction } from '../context.ts'
import { recordAdjustments } from './follow-facts.ts'

export async function learnOverdue(tx: Transaction, monitors: readonly ClaimedMonitor[]): Promise<void> {
  const { sql } = tx
  const historyOf = await readReplyHistories(sql, monitors)
  const changed = monitors.flatMap((monitor) => {
    const overdue_s = overdueSOf(historyOf(monitor))
    return overdue_s === monitor.rules.overdue_s ? [] : { ...monitor, overdue_s }
  })
  if (changed.length === 0) return
  const saved = await saveOverdue(sql, changed)
  const learned = changed.flatMap(({ monitor_id: id, customer_id, rules, relayed, overdue_s }) => {
    const time = timeChange({ ...rules, relayed }, { ...rules, relayed, overdue_s }, 'reply_times')
    return time.time_to_alert && saved.some((one) => one.id === id) ? { id, customer_id, detail: time } : []
  })
  await recordAdjustments(tx, learned)
  await announce(sql, 'assign')
  await announceAll(
    sql,
    'live',
    saved.map((monitor) => ({ kind: 'monitor', ...monitor })),
  )
}
