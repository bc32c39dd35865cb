/** Finds probes that fail for many domains. */

import { contradictionWindowMs, isContradicted } from '../../core/evaluation/contradiction.ts'
import { failsWidely } from '../../core/evaluation/self-checks/fails-widely.ts'
import { isRejectedWidely } from '../../core/evaluation/verdict.ts'
import { countByProbe, total } from '../../core/fleet/system-counts.ts'
import { countWatchedDomains } from '../../store/alerting/mass-outage-hold.ts'
import {
  hasRecentFailures,
  loadFailures,
  loadRejections,
  saveProbeCounts,
} from '../../store/fleet/probe-failures.ts'
import type { DatabaseContext } from '../context.ts'

/** Runs every few seconds, to find a probe that fails for many monitors before its votes cause an alert. */
export async function reviewFleet({ database, logger }: DatabaseContext): Promise<void> {
  const { system } = database
  await countWatchedDomains(system)
  const hasFailures = await hasRecentFailures(system, contradictionWindowMs)
  const failures = hasFailures ? await loadFailures(system, contradictionWindowMs) : []
  const contradicted = countByProbe(failures.filter(isContradicted))
  const rejected = countByProbe(hasFailures ? await loadRejections(system, contradictionWindowMs) : [])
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
