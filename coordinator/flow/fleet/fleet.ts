/**
 * The fleet as a whole: holding pages while many mail systems fail at once, and finding probes that fail
 * widely.
 */
import { isoTime } from '../../../common/durations.ts'
import { type Fleet, fleetWindowMs, guardFleet } from '../../core/fleet/fleet-guard.ts'
import { countByProbe, total } from '../../core/fleet/system-counts.ts'
import { contradictionWindowMs, isContradicted } from '../../core/judgement/contradiction.ts'
import { failsWidely, isRejectedWidely } from '../../core/judgement/verdict.ts'
import {
  countWatchedDomains,
  loadFailures,
  loadRejections,
  saveProbeCounts,
} from '../../store/fleet/fleet.ts'
import type { IncidentRow } from '../../store/incidents/incident-log.ts'
import { logIncidentEvent, pageOperator } from '../alerts/write-pages.ts'
import type { DatabaseContext, Transaction } from '../context.ts'

/** Runs every few seconds, so that a probe that fails for many monitors is found before its votes decide. */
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
 * Until when pages wait because many mail systems fail at once; null if they need not wait. The operator is
 * paged as it begins.
 */
export async function guardedUntil(
  tx: Transaction,
  incident: IncidentRow,
  nowMs: number,
): Promise<number | null> {
  const { guard, fleet } = await tx.lockFleet(fleetWindowMs)
  const { guard: next, holdUntilMs, begins } = guardFleet(guard, fleet, nowMs)
  if (next.since_ms !== guard.since_ms || next.seen_ms !== guard.seen_ms) await tx.saveFleetGuard(next)
  if (begins && holdUntilMs !== null) await tellOfFleet(tx, incident, fleet, holdUntilMs, nowMs)
  if (holdUntilMs !== null)
    await logIncidentEvent(tx, incident, nowMs, 'page_held_by_fleet_guard', {
      until: isoTime(holdUntilMs),
      ...fleet,
    })
  return holdUntilMs
}

async function tellOfFleet(
  tx: Transaction,
  incident: IncidentRow,
  fleet: Fleet,
  untilMs: number,
  nowMs: number,
): Promise<void> {
  tx.logger.error({ ...fleet, until: isoTime(untilMs) }, 'many domains failing at once: alerts held')
  const { failing, watched } = fleet
  const alert = { type: 'fleet', failing, watched, until_ms: untilMs, code: incident.code } as const
  await pageOperator(tx, incident, nowMs, { kind: 'fleet', alert })
}
