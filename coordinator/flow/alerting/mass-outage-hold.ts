/** Holds alerts while many mail systems fail at once. */
import { isoTime } from '../../../common/durations.ts'
import type { IncidentSubject, RunInput } from '../../core/alerting/inputs.ts'
import {
  holdMs,
  isCountCurrent,
  massOutageWindowMs,
  recountTimeMs,
  reviewMassOutageHold,
} from '../../core/alerting/mass-outage-hold.ts'
import {
  lockMassOutageHold,
  readMassOutageHold,
  saveMassOutageHold,
  saveRecountTime,
} from '../../store/alerting/mass-outage-hold.ts'
import type { Transaction } from '../context.ts'
import { notifyOperator } from '../notifications/write-notifications.ts'

/**
 * Returns the active hold, if any. `fresh` is an outage that has not been counted yet. If it starts a hold,
 * the operator is alerted.
 */
export async function massOutageHold(
  tx: Transaction,
  fresh: IncidentSubject | undefined,
  nowMs: number,
): Promise<RunInput['mass_outage']> {
  const known = await readMassOutageHold(tx.sql)
  if (fresh === undefined || isCountCurrent(known, nowMs)) {
    const until_ms = (known.since_ms ?? 0) + holdMs
    return until_ms > nowMs ? { until_ms, ...known.fleet } : null
  }
  const { hold, fleet, outages } = await lockMassOutageHold(tx.sql, massOutageWindowMs)
  const recountMs = recountTimeMs(outages, nowMs)
  if (recountMs !== null) await saveRecountTime(tx.sql, recountMs)
  const { hold: next, holdUntilMs: until_ms, begins } = reviewMassOutageHold(hold, fleet, nowMs)
  if (next.since_ms !== hold.since_ms || next.seen_ms !== hold.seen_ms)
    await saveMassOutageHold(tx.sql, next, fleet)
  if (until_ms === null) return null
  if (begins) {
    const { code } = fresh.incident
    tx.logger.error({ ...fleet, until: isoTime(until_ms) }, 'many domains failing at once: alerts held')
    const incident = { customer_id: fresh.customer.id, id: fresh.id, code }
    await notifyOperator(tx, incident, nowMs, {
      kind: 'fleet',
      alert: { type: 'fleet', ...fleet, until_ms, code },
    })
  }
  return { until_ms, ...fleet }
}
