/** Holds alerts while many mail systems fail at once, and finds probes that fail for many domains. */

import { isoTime } from '../../../common/durations.ts'
import type { IncidentSubject, RunInput } from '../../core/alerting/inputs.ts'
import { contradictionWindowMs, isContradicted } from '../../core/evaluation/contradiction.ts'
import { failsWidely, isRejectedWidely } from '../../core/evaluation/verdict.ts'
import {
  holdMs,
  isCountCurrent,
  massOutageWindowMs,
  recountTimeMs,
  reviewMassOutageHold,
} from '../../core/fleet/mass-outage-hold.ts'
import { countByProbe, total } from '../../core/fleet/system-counts.ts'
import {
  countWatchedDomains,
  loadFailures,
  loadRejections,
  lockFleet,
  readMassOutageHold,
  saveMassOutageHold,
  saveProbeCounts,
  saveRecountTime,
} from '../../store/fleet/fleet.ts'
import type { DatabaseContext, Transaction } from '../context.ts'
import { notifyOperator } from '../notifications/write-notifications.ts'

/** Runs every few seconds, to find a probe that fails for many monitors before its votes cause an alert. */
export async function reviewFleet({ database, logger }: DatabaseContext): Promise<void> {
  const { system } = database
  await countWatchedDomains(system)
  const contradicted = countByProbe(
    (await loadFailures(system, contradictionWindowMs)).filter(isContradicted),
  )
  const rejected = countByProbe(await loadRejections(system, contradictionWindowMs))
  const counts = [...new Set([...contradicted.keys(), ...rejected.keys()])].map((id) => {
    const byCustomer = { contradicted: contradicted.get(id) ?? {}, rejected_by: rejected.get(id) ?? {} }
    const totals = {
      contradicted: total(byCustomer.contradicted),
      rejected_by: total(byCustomer.rejected_by),
    }
    return { id, ...totals, counts_by_customer: byCustomer }
  })
  for (const { before, ...probe } of await saveProbeCounts(system, counts)) {
    const { id, name, rejected_by, monitors_held: monitors } = probe
    if (isRejectedWidely(probe) && !isRejectedWidely(before))
      logger.error({ probe: id, name, rejected_by, monitors }, 'many domains reject mail from a probe')
    if (probe.contradicted === before.contradicted) continue
    const what = { probe: id, name, contradicted: probe.contradicted, monitors }
    if (failsWidely(probe))
      logger.error(what, 'a probe fails tests that pass elsewhere: its results do not count')
    else logger.info(what, 'the number of domains that fail only from this probe has changed')
  }
}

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
  const { hold, fleet, outages } = await lockFleet(tx.sql, massOutageWindowMs)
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
