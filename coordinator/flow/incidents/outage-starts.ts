import type { MonitorRules, QuorumRecord } from '../../core/evaluation/evidence.ts'
import { type OutageStart, outageStartOf } from '../../core/history/outage-start.ts'
import type { OfMonitor } from '../../store/db/batch.ts'
import type { Sql } from '../../store/db/connection.ts'
import { readFailedSends } from '../../store/incidents/failed-sends.ts'

type Opening = {
  monitor: OfMonitor & { rules: MonitorRules }
  effect: Omit<OutageStart, 'quorum'> & { quorum?: QuorumRecord }
}

/** Returns a way to get each opening's votes and start with the failed attempts that add to them. */
export async function findOutageStarts(sql: Sql, openings: readonly Opening[]) {
  const onsets = openings.flatMap(({ monitor: { customer_id, monitor_id, rules }, effect }) => {
    const probe_ids = effect.quorum?.votes.map(({ probe_id }) => probe_id) ?? []
    const { since_ms } = effect
    return probe_ids.length === 0
      ? []
      : { customer_id, monitor_id, since_ms, timeout_s: rules.timeout_s, probe_ids, effect }
  })
  const sendsOf = await readFailedSends(sql, onsets)
  const sends = new Map(onsets.map((onset) => [onset.effect, sendsOf(onset)]))
  return (effect: Opening['effect']) =>
    effect.quorum && outageStartOf({ ...effect, quorum: effect.quorum }, sends.get(effect) ?? [])
}
