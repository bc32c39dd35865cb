import { isOlderVersion } from '../../../common/wire/versions.ts'
import type { ProbeSummary } from '../../contract/fleet/probe-summaries.ts'
import { awaitedStep } from '../../core/fleet/probe-checks/checks.ts'
import type { CheckFacts } from '../../core/fleet/probe-checks/facts.ts'
import { probeStatusOf, sendingOf } from '../../core/fleet/probe-checks/status.ts'
import { locationsOf } from '../../core/fleet/shared-locations.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import { listCheckFacts } from '../../flow/fleet/probe-checks.ts'
import { found } from '../../manage/errors.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { SummaryRow } from '../../store/fleet/probe-summaries.ts'
import type { ApiContext } from '../context.ts'
import { isoOrNull } from '../views.ts'

/** Reads what these rows need, and returns the function that shows each. */
export async function readSummaryView(context: ApiContext, sql: Sql, rows: readonly SummaryRow[]) {
  const ids = rows.map(({ id }) => id)
  const { factsOf, inService } = await listCheckFacts(context, sql, ids)
  const locations = locationsOf(inService)

  return (row: SummaryRow): ProbeSummary => {
    const { facts, place } = found(factsOf(row.id), 'probe')
    const hasOwnHost = row.id !== builtInProbeId && facts !== undefined && facts.state !== 'pending'
    return {
      id: row.id,
      name: row.name,
      region: row.region,
      ...healthOf(facts),
      last_seen_at: isoOrNull(row.last_seen_at),
      drained_until: isoOrNull(row.drained_until),
      sending: facts === undefined ? null : sendingOf(facts),
      relay: place.relay ?? null,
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

function healthOf(facts: CheckFacts | undefined): Pick<ProbeSummary, 'status' | 'reasons'> {
  if (facts === undefined) return { status: 'retired', reasons: [] }
  const { status, reasons } = probeStatusOf(facts, facts)
  if (status === 'pending' && reasons.length === 0) {
    const { check, text, remedy } = awaitedStep(facts)
    return {
      status,
      reasons: [{ code: 'not_enrolled', check, text, remedy, consequence: null, since: null }],
    }
  }
  return {
    status,
    reasons: reasons.map(({ code, check, text, consequence, remedy, since_ms }) => ({
      code,
      check,
      text,
      consequence,
      remedy,
      since: isoOrNull(since_ms),
    })),
  }
}
