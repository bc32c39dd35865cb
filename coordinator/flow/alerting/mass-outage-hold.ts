/** Holds alerts while many mail systems fail at once. */
import { isoTime } from '../../../common/durations.ts'
import type { IncidentSubject, RunInput } from '../../core/alerting/inputs.ts'
import {
  isCountCurrent,
  massOutageHoldMs,
  massOutageWindowMs,
  recountTimeMs,
  reviewMassOutageHold,
} from '../../core/alerting/mass-outage-hold.ts'
import {
  countWatchedDomains,
  lockMassOutageHold,
  readMassOutageHold,
  recordWhetherPassed,
  saveMassOutageHold,
  saveRecountTime,
} from '../../store/alerting/mass-outage-hold.ts'
import type { Transaction } from '../context.ts'
import { notifyOperator } from '../notifications/write-notifications.ts'

/**
 * Returns the active hold, if any. `fresh` are outages that have not been counted yet, oldest first. If they
 * start a hold, the operator is alerted.
 */
export async function massOutageHold(
  tx: Transaction,
  fresh: readonly IncidentSubject[],
  nowMs: number,
): Promise<RunInput['mass_outage']> {
  const known = await readMassOutageHold(tx.sql)
  const newest = fresh.at(-1)
  const customerIds = fresh.map(({ customer }) => customer.id)
  if (newest === undefined || isCountCurrent(known, nowMs, customerIds)) {
    const until_ms = (known.since_ms ?? 0) + massOutageHoldMs
    return until_ms > nowMs ? { until_ms, ...known.fleet, customer_id: known.customer_id } : null
  }
  const { hold, fleet, outages, largest } = await lockWithTrueTotal(tx, nowMs)
  const recountMs = recountTimeMs(outages, nowMs)
  if (recountMs !== null) await saveRecountTime(tx.sql, recountMs)
  const { hold: next, holdUntilMs: until_ms, begins } = reviewMassOutageHold(hold, fleet, nowMs, largest)
  if (
    next.since_ms !== hold.since_ms ||
    next.seen_ms !== hold.seen_ms ||
    next.customer_id !== hold.customer_id
  )
    await saveMassOutageHold(tx.sql, next, fleet)
  if (until_ms === null) return null
  if (begins) {
    const { code } = newest.incident
    tx.logger.error({ ...fleet, until: isoTime(until_ms) }, 'many domains failing at once: alerts held')
    await notifyOperator(tx, incidentOf(newest), nowMs, {
      kind: 'fleet',
      alert: { type: 'fleet', ...fleet, until_ms, code },
    })
  }
  return { until_ms, ...fleet, customer_id: next.customer_id }
}

/** The stored total may be from before an import, so it is checked before it lets a hold begin. */
async function lockWithTrueTotal({ sql }: Transaction, nowMs: number) {
  const locked = await lockMassOutageHold(sql, massOutageWindowMs)
  const { begins } = reviewMassOutageHold(locked.hold, locked.fleet, nowMs, locked.largest)
  const isRecounted = begins && (await countWatchedDomains(sql, { isHoldDue: true }))
  return isRecounted ? await lockMassOutageHold(sql, massOutageWindowMs) : locked
}

/**
 * Whether the whole mass outage ended within its hold. If so, the first to ask notifies the operator, who
 * hears of it in place of the customers. `ended` is an outage that ended during the hold.
 */
export async function hasMassOutagePassed(
  tx: Transaction,
  ended: IncidentSubject,
  nowMs: number,
): Promise<boolean> {
  const { since_ms, has_passed, fleet } = await readMassOutageHold(tx.sql)
  if (since_ms === null || nowMs < since_ms + massOutageHoldMs) return false
  if (has_passed !== null) return has_passed
  const span = { start_ms: since_ms - massOutageWindowMs, end_ms: since_ms + massOutageHoldMs }
  const hasPassed = await recordWhetherPassed(tx.sql, span)
  if (hasPassed === null) return (await readMassOutageHold(tx.sql)).has_passed === true
  if (hasPassed)
    await notifyOperator(tx, incidentOf(ended), nowMs, {
      kind: 'fleet_over',
      alert: { type: 'fleet_over', failing: fleet.failing, since_ms, code: ended.incident.code },
    })
  return hasPassed
}

const incidentOf = ({ customer, id, incident }: IncidentSubject) => ({
  customer_id: customer.id,
  id,
  code: incident.code,
})
