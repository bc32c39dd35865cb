/** Loads what core/fleet/quorum-loss.ts needs. A fleet with locations to spare reads no monitor. */

import { assuredLocations, isFaultless, quorumLosses, quorumRisks } from '../../core/fleet/quorum-loss.ts'
import type { ReadinessFacts } from '../../core/operations/readiness/facts.ts'
import type { FleetImpact } from '../../core/warnings/evidence.ts'
import type { Sql } from '../../store/db/connection.ts'
import { readCandidates } from '../../store/fleet/assignments.ts'
import { readMonitorGroups } from '../../store/fleet/monitor-groups.ts'
import { listReconnecting } from '../../store/fleet/probe-link.ts'

export async function readQuorumLosses(sql: Sql): Promise<FleetImpact['quorum_losses']> {
  const reconnecting = await listReconnecting(sql)
  const probes = (await readCandidates(sql)).probes.map((probe) =>
    reconnecting.has(probe.probe_id) ? { ...probe, healthy: true } : probe,
  )
  const groups = probes.every(isFaultless) ? [] : await readMonitorGroups(sql, assuredLocations(probes) + 1)
  return quorumLosses(probes, groups)
}

type QuorumFacts = Pick<ReadinessFacts, 'quorum_groups' | 'quorum_risks'>

/** Both come from one reading of the groups, which scans the monitors. */
export async function readQuorumFacts(sql: Sql, hasReferences: boolean): Promise<QuorumFacts> {
  const { probes } = await readCandidates(sql)
  const assured = assuredLocations(probes)
  const groups = await readMonitorGroups(sql, hasReferences ? assured : Math.min(assured, 2))
  const from = (quorumMin: number) => groups.filter(({ quorum }) => quorum >= quorumMin)
  return { quorum_groups: hasReferences ? [] : from(2), quorum_risks: quorumRisks(probes, from(assured)) }
}
