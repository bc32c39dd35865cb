/** Loads what core/fleet/quorum-loss.ts needs. A fleet with locations to spare reads no monitor. */

import { has } from '../../core/fleet/impairments.ts'
import type { ProbeFact } from '../../core/fleet/probe-fact.ts'
import { assuredLocations, isFaultless, quorumLosses, quorumRisks } from '../../core/fleet/quorum-loss.ts'
import type { FleetImpact } from '../../core/warnings/evidence.ts'
import type { Sql } from '../../store/db/connection.ts'
import { readCandidates } from '../../store/fleet/assignments.ts'
import { readMissingResults } from '../../store/fleet/missing-results.ts'
import { isPort25Used, readMonitorGroups } from '../../store/fleet/monitor-groups.ts'
import { listReconnecting } from '../../store/fleet/probe-link.ts'
import { version } from '../../version.ts'

export async function readFleetImpact(sql: Sql, facts: readonly ProbeFact[]): Promise<FleetImpact> {
  const reconnecting = await listReconnecting(sql)
  const probes = (await readCandidates(sql)).probes.map((probe) =>
    reconnecting.has(probe.probe_id) ? { ...probe, healthy: true } : probe,
  )
  const groups = probes.every(isFaultless)
    ? []
    : await readMonitorGroups(sql, assuredLocations(probes, version) + 1)
  return {
    quorum_losses: quorumLosses(probes, groups),
    missing_results: await readMissingResults(sql),
    misses_port_25: facts.some((probe) => has(probe, 'port_25_blocked')) && (await isPort25Used(sql)),
  }
}

export async function readQuorumRisks(sql: Sql): Promise<Map<string, number>> {
  const { probes } = await readCandidates(sql)
  return quorumRisks(probes, await readMonitorGroups(sql, assuredLocations(probes, version)))
}
