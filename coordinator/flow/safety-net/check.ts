/**
 * The safety net finds outages that nobody has been told about. It changes no status: it only stores what it
 * has found, and the review of the installation warns the operator.
 *
 *   monitors without a recent pass ─► their raw facts ─► core decides ─► silent monitors
 */
import { checkIntervalMs, silenceText, togetherMs } from '../../core/safety-net/silence.ts'
import { listQuietMonitors } from '../../store/safety-net/quiet-monitors.ts'
import {
  forgetSilentMonitors,
  listSilentIds,
  type SilentMonitor,
  saveSilentMonitors,
} from '../../store/safety-net/silent-monitors.ts'
import type { DatabaseContext } from '../context.ts'
import { readDeadlines, readStillSilent } from './deadlines.ts'
import { sharedCheck } from './shared-check.ts'

/** `silenceMarginMs`: how much longer than its settings need a monitor may go without a pass in silence. */
export type SafetyNetContext = Pick<DatabaseContext, 'database' | 'logger'> & { silenceMarginMs: number }

export const silenceLogMessage = 'the safety net has found a monitor that nobody was told about'

/** Returns the check. Of several coordinators, only one makes it in each interval. */
export function safetyNet(context: SafetyNetContext) {
  const { database, logger, silenceMarginMs: marginMs } = context
  const sql = database.system
  return sharedCheck(sql, checkIntervalMs(marginMs), async (claimed, onProgress) => {
    const { now_ms } = claimed
    const ended = await listSilentIds(sql)
    const batches: SilentMonitor[][] = []
    let overdue: SilentMonitor | undefined
    for await (const monitors of listQuietMonitors(sql, marginMs - togetherMs(marginMs), now_ms)) {
      onProgress()
      const foundBefore = monitors.filter(({ id }) => ended.has(id))
      const unchanged = await readStillSilent(sql, foundBefore, now_ms)
      for (const id of unchanged) ended.delete(id)
      const others = monitors.filter(({ id }) => !unchanged.has(id))
      const found: SilentMonitor[] = []
      for (const { suspect, deadline_ms } of await readDeadlines(sql, others, claimed, marginMs)) {
        const { customer_id, id: monitor_id, since_ms } = suspect
        // Once found, a monitor stays so until somebody knows, even if a restart begins its time anew.
        const wasFound = ended.delete(monitor_id)
        if (wasFound || deadline_ms > now_ms + togetherMs(marginMs)) continue
        found.push({ customer_id, monitor_id, since_ms, text: silenceText(suspect, now_ms) })
        if (deadline_ms <= now_ms) overdue ??= found.at(-1)
      }
      batches.push(found)
    }
    await forgetSilentMonitors(sql, [...ended])
    if (overdue === undefined) return
    // One transaction gives them the same time, and so one warning.
    await sql.begin(async (tx) => {
      for (const found of batches) await saveSilentMonitors(tx, found)
    })
    const count = batches.reduce((sum, { length }) => sum + length, 0)
    logger.error({ monitor: overdue.monitor_id, reason: overdue.text, count }, silenceLogMessage)
  })
}
