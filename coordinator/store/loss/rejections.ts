/** Reads the recent messages of the few monitors whose server keeps rejecting some. */

import { excludedSpans } from '../../core/loss/messages.ts'
import { messagesConsidered, runsMin } from '../../core/loss/pattern.ts'
import { mayBeOwnFault, type OfferedMail, rejectingOutcomes } from '../../core/loss/rejections.ts'
import { monitorTable, type OfMonitor } from '../db/batch.ts'
import type { Sql } from '../db/connection.ts'
import { readMonitors } from '../evaluation/evaluation.ts'
import { readConditions } from '../fleet/impairments.ts'
import { readPasts } from '../history/past.ts'
import { startedSince } from '../history/result-rows.ts'
import { readSentMessages } from './messages.ts'

/** With room for those that do not count. */
const messagesToRead = 2 * messagesConsidered

/** By monitor. It takes one statement if none of them has enough rejections for a warning. */
export async function offeredMailOfMonitors(
  sql: Sql,
  monitors: readonly OfMonitor[],
): Promise<Map<string, OfferedMail>> {
  const offered = new Map<string, OfferedMail>()
  const suspects = monitors.length === 0 ? [] : await findSuspects(sql, monitors)
  if (suspects.length === 0) return offered
  const settled = new Map(suspects.map(({ monitor_id, settled_ms }) => [monitor_id, settled_ms]))
  const probes = new Map((await readConditions(sql)).map((probe) => [probe.id, probe]))
  for (const monitor of await readMonitors(sql, suspects)) {
    const { customer_id, monitor_id: id, target, now_ms } = monitor
    const sent = await readSentMessages(sql, monitor, messagesToRead, rejectingOutcomes)
    const messages = sent.filter((message) => {
      const probe = probes.get(message.probe_id)
      return probe === undefined || !mayBeOwnFault(message, probe)
    })
    const period = { start_ms: messages[0]?.sent_ms ?? now_ms, end_ms: now_ms }
    const pasts = await readPasts(sql, [{ customer_id, id }], period)
    const excluded = [...pasts.values()].flatMap(excludedSpans)
    offered.set(id, { target, messages, excluded, settled_ms: settled.get(id) ?? 0 })
  }
  return offered
}

/** Rejections during an incident are left out, so that the end of a mass outage causes little work. */
function findSuspects(sql: Sql, monitors: readonly OfMonitor[]) {
  return sql<(OfMonitor & { settled_ms: number | null })[]>`
    select w.customer_id, w.monitor_id, known.settled_ms from ${monitorTable(sql, monitors)}
    cross join lateral (
      select period_s from monitors where customer_id = w.customer_id and id = w.monitor_id offset 0) m
    cross join lateral (
      select bool_or(closed_at is null) as is_open,
        max((facts->>'last_ms')::float8) filter (where closed_at is not null) as settled_ms
      from findings where monitor_id = w.monitor_id and kind = 'mail_rejected') known
    where known.is_open or exists (
      select from probes p cross join lateral (
        select started_at from full_results r
        where customer_id = w.customer_id and monitor_id = w.monitor_id and probe_id = p.id
          and ${startedSince(sql, sql`now() - m.period_s * interval '1 second' * ${messagesToRead}`)}
          and outcome = any(${rejectingOutcomes}::text[]) offset 0) r
      where not exists (
        select from incidents i
        where i.customer_id = w.customer_id and i.monitor_id = w.monitor_id
          and r.started_at between i.since_at and i.last_fail_at offset 0)
      offset ${runsMin - 1})`
}
