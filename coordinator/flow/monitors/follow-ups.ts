/** The coordinator's part of follow-up tests: it learns when a reply is overdue, and starts tests early. */
import { minuteMs } from '../../../common/durations.ts'
import { jobStartMsMax } from '../../../common/limits.ts'
import { type Runtime, uuidv7 } from '../../../common/runtime.ts'
import { overdueSOf } from '../../core/monitors/reply-history.ts'
import { announce, announceAll } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import { type ClaimedMonitor, insertJobs } from '../../store/incidents/evaluation.ts'
import {
  listRestedLocations,
  type Related,
  readReplyHistory,
  saveOverdue,
} from '../../store/monitors/follow-ups.ts'

export async function learnOverdue(
  sql: Sql,
  { customer_id, monitor_id: id, rules }: ClaimedMonitor,
): Promise<void> {
  const overdueS = overdueSOf(await readReplyHistory(sql, { customer_id, id }))
  if (overdueS === rules.overdue_s || !(await saveOverdue(sql, { customer_id, id }, overdueS))) return
  await announce(sql, 'assign')
  await announce(sql, 'live', { kind: 'monitor', customer_id, id })
}

/** A service check that flaps must not use up a mailbox's quota. */
const restMs = 10 * minuteMs

/** Starts tests now, after a sign of trouble that the next scheduled test would reveal only later. */
export async function testEarly(
  { sql, runtime }: { sql: Sql; runtime: Runtime },
  related: Related,
): Promise<void> {
  const locations = await listRestedLocations(sql, related, restMs)
  await insertJobs(
    sql,
    locations.map((one) => ({ ...one, id: uuidv7(runtime) })),
    'confirm',
    jobStartMsMax,
  )
  const probeIds = new Set(locations.map(({ probe_id }) => probe_id))
  await announceAll(
    sql,
    'probe',
    [...probeIds].map((probe_id) => ({ probe_id })),
  )
}
