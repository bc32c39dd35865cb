import type { ProbeSummary } from '../../contract/fleet/probe-summaries.ts'
import { isOlderVersion } from '../../core/fleet/probe-version.ts'
import { locationsOf } from '../../core/fleet/shared-locations.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import type { CheckFacts } from '../../core/probe-checks/facts.ts'
import { probeStatusOf, sendingOf, uncheckedWarnings } from '../../core/probe-checks/status.ts'
import { stoppedText } from '../../core/warnings/kinds/probe/offline.ts'
import { textOf } from '../../core/warnings/warning.ts'
import { listCheckFacts } from '../../flow/fleet/probe-checks.ts'
import { found } from '../../manage/errors.ts'
import type { Sql } from '../../store/db/connection.ts'
import { listObservedWarnings, type SummaryRow } from '../../store/fleet/probe-summaries.ts'
import type { ApiContext } from '../context.ts'
import { isoOrNull } from '../views.ts'

/** Reads what these rows need, and returns the function that shows each. */
export async function readSummaryView(context: ApiContext, sql: Sql, rows: readonly SummaryRow[]) {
  const ids = rows.map(({ id }) => id)
  const [{ facts, inService }, warnings] = await Promise.all([
    listCheckFacts(sql, ids),
    listObservedWarnings(sql, uncheckedWarnings),
  ])
  const factsById = new Map(facts.map((one) => [one.place.id, one]))
  const locations = locationsOf(inService)
  const warningsOf = ({ place, now_ms }: CheckFacts) =>
    warnings
      .filter(({ subject_id }) => subject_id === place.id)
      .map((warning) => ({ kind: warning.kind, text: textOf(warning, { now_ms, mail_arrives: false }) }))

  return (row: SummaryRow): ProbeSummary => {
    const own = found(factsById.get(row.id), 'probe')
    const isBuiltIn = row.id === builtInProbeId
    const stopped = isBuiltIn ? stoppedText(context.setup.builtIn?.status ?? null) : null
    // Comparing each probe with all others would take long, and finds no faults.
    const health = probeStatusOf({ ...own, ...row, others: [], stopped, warnings: warningsOf(own) })
    const hasOwnHost = !isBuiltIn && (own.state === 'connected' || own.state === 'lost')
    return {
      id: row.id,
      name: row.name,
      region: row.region,
      status: health.status,
      reasons: health.reasons.map(({ check, text, remedy }) => ({ check, text, remedy })),
      last_seen_at: isoOrNull(row.last_seen_at),
      drained_until: isoOrNull(row.drained_until),
      sending: sendingOf(own),
      relay: own.place.relay ?? null,
      version: row.version,
      outdated: hasOwnHost && isOlderVersion(row.version, context.version),
      location: locations.get(row.id) ?? null,
      counted_at: isoOrNull(row.counted_at),
      monitors: row.monitors,
      failing_monitors: row.failing_monitors,
      last_day: row.last_day,
    }
  }
}
