/** The share of accepted messages that monitors lost in a period. */
import { type Kind, sendsMail } from '../../../common/monitor-types/kinds.ts'
import type { MailLoss } from '../../contract/history/history.ts'
import { passesOf } from '../../core/history/percentiles.ts'
import { sourcesFor } from '../../core/history/sources.ts'
import type { Span } from '../../core/time/spans.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { isLostMail } from '../history/corrections.ts'
import { readTested, samplesOf } from '../history/histograms.ts'
import type { MonitorKey } from '../monitors/pauses.ts'

type Monitor = MonitorKey & { kind: Kind }
type Lost = MailLoss['lost_by_mx'][number] & { monitor_id: string }

/** Passes are counted only for the monitors that lost mail, which are normally none. */
export async function readLossRates(
  sql: Sql,
  monitors: readonly Monitor[],
  period: Span,
): Promise<(monitor: Monitor, uptime: { observed_ms: number }) => MailLoss> {
  const [lost, history] = await Promise.all([
    sql<Lost[]>`
      select monitor_id, mx, count(*)::int as lost_messages from missing_messages
      where monitor_id = any(${monitors.map(({ id }) => id)}::uuid[]) and ${isLostMail(sql)}
        and sent_at >= ${period.start_ms} and sent_at < ${period.end_ms}
      group by monitor_id, mx order by lost_messages desc, mx`,
    sql<{ since_ms: number; until_ms: number; now_ms: number }[]>`
      select losses_since as since_ms, rolled_up_until as until_ms, now() as now_ms from history`,
  ])
  const { since_ms, until_ms, now_ms } = only(history)
  const counted = { ...period, start_ms: Math.max(period.start_ms, since_ms) }
  const lostOf = Map.groupBy(lost, ({ monitor_id }) => monitor_id)
  const losing = monitors.filter(({ id }) => lostOf.has(id))
  const tested =
    losing.length === 0 ? [] : await readTested(sql, losing, sourcesFor(counted, until_ms, now_ms))
  const testedOf = Map.groupBy(tested, ({ monitor_id }) => monitor_id)
  return ({ id, kind }, { observed_ms }) => {
    const lost_by_mx = (lostOf.get(id) ?? []).map(({ mx, lost_messages }) => ({ mx, lost_messages }))
    const lost_messages = lost_by_mx.reduce((sum, host) => sum + host.lost_messages, 0)
    const passes = passesOf(samplesOf(testedOf.get(id) ?? []))
    const isKnown = sendsMail(kind) && observed_ms > 0 && counted.start_ms < counted.end_ms
    const loss_rate = isKnown ? lost_messages / Math.max(1, lost_messages + passes) : null
    return { lost_messages, loss_rate, lost_by_mx }
  }
}
