/**
 * The safety net finds outages that nobody has been told about. It changes no status: it only stores what it
 * has found, and the review of the installation warns the operator.
 *
 *   monitors without a recent pass ─► their raw facts ─► core decides ─► silent monitors
 */
import { byCoverage } from '../../core/monitors/maintenance-coverage.ts'
import {
  checkIntervalMs,
  deadlineMs,
  type Silence,
  type StatedTime,
  silencesOf,
  silenceText,
  togetherMs,
  windowsReadMs,
} from '../../core/safety-net/silence.ts'
import { isDatabaseUnavailable } from '../../store/db/errors.ts'
import { windowsBetween } from '../../store/monitors/maintenance.ts'
import { findMonitors } from '../../store/monitors/monitor-rows.ts'
import type { MonitorKey } from '../../store/monitors/pauses.ts'
import {
  listSilentIds,
  readWindowServers,
  type SilentMonitor,
  saveSilentMonitors,
} from '../../store/safety-net/silent-monitors.ts'
import { listQuietMonitors, readSuspects } from '../../store/safety-net/suspects.ts'
import type { DatabaseContext } from '../context.ts'
import { createInstallation, type SetupFacts } from '../monitors/installation.ts'
import { statedTimeToAlert } from '../monitors/time-to-alert.ts'
import { sharedCheck } from './shared-check.ts'

/** `silenceMarginMs`: how much longer than its time to alert a monitor may fail in silence. */
export type SafetyNetContext = DatabaseContext & { setup: SetupFacts; silenceMarginMs: number }

export const silenceLogMessage = 'the safety net has found a monitor that nobody was told about'

const unknownTime: StatedTime = { now_s: null, contract_s: 0 }
/** As many as a page of the API's list, which reads the same. */
const statedAtOnce = 500

/** Returns the check. Of several coordinators, only one makes it in each interval. */
export function safetyNet(context: SafetyNetContext) {
  const { database, logger, silenceMarginMs: marginMs } = context
  const readStatedTimes = statedTimesOf(context)
  const sql = database.system
  return sharedCheck(sql, checkIntervalMs(marginMs), async (claimed, onProgress) => {
    const { now_ms } = claimed
    const known = await listSilentIds(sql)
    const ended = new Set(known)
    const found: (SilentMonitor & { deadline_ms: number })[] = []
    const horizonMs = now_ms + togetherMs(marginMs)
    for await (const monitors of listQuietMonitors(sql, marginMs - togetherMs(marginMs), now_ms)) {
      onProgress()
      const silent = await readSilences(context, monitors, claimed)
      // Once found, a monitor stays so until somebody knows, even if a restart begins its time anew.
      for (const { id } of silent) ended.delete(id)
      const mayBeDue = ({ from_ms, extra_ms }: Silence) => from_ms + extra_ms + marginMs <= horizonMs
      const fresh = silent.filter(({ id, silences }) => !known.has(id) && silences.some(mayBeDue))
      const stated = await readStatedTimes(fresh.map(({ id }) => id))
      for (const { silences, ...suspect } of fresh) {
        const dueMs = (silence: Silence) =>
          deadlineMs(silence, stated.get(suspect.id) ?? unknownTime, marginMs)
        const [first] = silences.toSorted((a, b) => dueMs(a) - dueMs(b))
        if (first === undefined || dueMs(first) > horizonMs) continue
        const { customer_id, id: monitor_id } = suspect
        const text = silenceText(suspect, first, now_ms)
        found.push({ customer_id, monitor_id, since_ms: first.since_ms, text, deadline_ms: dueMs(first) })
      }
    }
    const overdue = found.find(({ deadline_ms }) => deadline_ms <= now_ms)
    await saveSilentMonitors(sql, overdue ? found : [], [...ended])
    if (overdue)
      logger.error(
        { monitor: overdue.monitor_id, reason: overdue.text, count: found.length },
        silenceLogMessage,
      )
  })
}

async function readSilences(
  { database: { system: sql } }: SafetyNetContext,
  monitors: readonly MonitorKey[],
  { now_ms, running_ms }: { now_ms: number; running_ms: number },
) {
  const suspects = await readSuspects(sql, monitors, now_ms)
  const unexcused = suspects.filter((suspect) => silencesOf(suspect, [], running_ms, now_ms).length > 0)
  if (unexcused.length === 0) return []
  const [versions, serversOf] = await Promise.all([
    windowsBetween(sql, unexcused, { start_ms: now_ms - windowsReadMs, end_ms: now_ms + 1 }),
    readWindowServers(sql, [...new Set(unexcused.map(({ customer_id }) => customer_id))]),
  ])
  const windowsOf = byCoverage(versions, (windows) =>
    windows.map((one) => ({
      ...one,
      server_names: (one.valid_until_ms === null && serversOf.get(one.id)) || null,
    })),
  )
  return unexcused
    .map((suspect) => ({ ...suspect, silences: silencesOf(suspect, windowsOf(suspect), running_ms, now_ms) }))
    .filter(({ silences }) => silences.length > 0)
}

/**
 * The figure that the API shows, without the delay of a backlog: that grows for as long as the evaluation is
 * stuck. A monitor whose figure cannot be read has none.
 */
function statedTimesOf(context: SafetyNetContext) {
  const readInstallation = createInstallation(context, context.setup)
  return async (ids: string[]): Promise<Map<string, StatedTime>> => {
    const times = new Map<string, StatedTime>()
    for (let first = 0; first < ids.length; first += statedAtOnce)
      try {
        const installation = { ...(await readInstallation()), evaluation_lag_s: 0 }
        for (const row of await findMonitors(
          context.database.system,
          null,
          ids.slice(first, first + statedAtOnce),
        ))
          times.set(row.id, statedTimeToAlert(row, installation).alertTime)
      } catch (error) {
        if (isDatabaseUnavailable(error)) throw error
        context.logger.warn({ err: error }, 'the safety net cannot read the time to alert of some monitors')
      }
    return times
  }
}
