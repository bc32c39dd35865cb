/** What draining or losing a probe does to the monitors. It changes nothing, so it serves as the preview. */
import {
  drainOutcome,
  lossOf,
  type ProbeFate,
  type ProbeLoss,
  withDrained,
  withFate,
} from '../../core/fleet/drain.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Paging } from '../../store/db/listing.ts'
import { readCandidates } from '../../store/fleet/assignments.ts'
import { type DrainedMonitorRow, readMonitorsOf } from '../../store/fleet/drains.ts'
import { readTrackRecords } from '../../store/fleet/track-records.ts'

export type DrainEffect = {
  moving: number
  untested: number
  staying: number
  failing_elsewhere: number
  lowering_quorum: number
  losing_quorum: number
  /** The requested page of those that lose their quorum, and one more if there is a next page. */
  losing: (DrainedMonitorRow & { locations: number })[]
}

export async function readDrainEffect(
  sql: Sql,
  probeId: string,
  { before, limit }: Paging,
): Promise<DrainEffect> {
  const probes = withDrained((await readCandidates(sql)).probes, probeId)
  // The monitors of another drained probe may be on their way to this one.
  const drainedIds = probes.flatMap(({ probe_id, drained }) => (drained ? probe_id : []))
  const effect: DrainEffect = {
    moving: 0,
    untested: 0,
    staying: 0,
    failing_elsewhere: 0,
    lowering_quorum: 0,
    losing_quorum: 0,
    losing: [],
  }
  for await (const monitors of readMonitorsOf(sql, drainedIds)) {
    const recordsOf = await readTrackRecords(sql, monitors, () => true)
    for (const monitor of monitors) {
      const outcome = drainOutcome(monitor, probeId, probes, recordsOf(monitor))
      const { place, locations, quorum, loses_quorum } = outcome
      if (outcome.is_untested) effect.untested += 1
      if (outcome.fails_elsewhere) effect.failing_elsewhere += 1
      if (place === 'moves') effect.moving += 1
      if (place === 'stays') effect.staying += 1
      if (quorum < monitor.quorum) effect.lowering_quorum += 1
      if (!loses_quorum) continue
      effect.losing_quorum += 1
      const isOnPage = (before === undefined || monitor.id < before) && effect.losing.length <= limit
      if (isOnPage) effect.losing.push({ ...monitor, locations, quorum })
    }
  }
  return effect
}

/** The names of its monitors, by what happens to them. */
export async function readProbeLoss(
  sql: Sql,
  probeId: string,
  fate: ProbeFate,
): Promise<Map<ProbeLoss, string[]>> {
  const probes = withFate((await readCandidates(sql)).probes, probeId, fate)
  const names = new Map<ProbeLoss, string[]>()
  for await (const monitors of readMonitorsOf(sql, [probeId])) {
    const recordsOf = await readTrackRecords(sql, monitors, () => true)
    for (const monitor of monitors) {
      const loss = lossOf(monitor, { probeId, fate }, probes, recordsOf(monitor))
      if (loss !== null) names.getOrInsert(loss, []).push(monitor.name)
    }
  }
  return names
}
