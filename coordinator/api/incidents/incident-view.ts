import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import type { Incident } from '../../contract/incidents/incidents.ts'
import { everyTestFailed } from '../../core/evaluation/every-test-failed.ts'
import { outageBounds, outageFields, outageOf } from '../../core/history/outage.ts'
import { publicCause } from '../../core/incidents/cause.ts'
import { shownCodeOf } from '../../core/incidents/shown-code.ts'
import { showDiagnosis } from '../../core/incidents/shown-diagnosis.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Whose } from '../../store/db/listing.ts'
import { findCorrections } from '../../store/history/corrections.ts'
import { outageTimesOf, type ReadIncident } from '../../store/incidents/incidents.ts'
import { showLocation, showQuorum } from '../evaluation/quorum-view.ts'
import { showCorrection } from '../history/corrections.ts'
import { isoOrNull } from '../views.ts'

function showOutage(row: ReadIncident) {
  if (row.kind !== 'down') return null
  const times = outageTimesOf(row)
  const bounds = outageBounds(times)
  const outage = outageOf(times)
  return {
    ...outageFields(outage),
    lost_s: (outage.lost_ms ?? 0) / 1000,
    earliest_start_at: isoOrNull(bounds.earliest_start_ms),
    latest_start_at: isoTime(bounds.latest_start_ms),
    earliest_end_at: isoOrNull(bounds.earliest_end_ms),
    latest_end_at: isoOrNull(bounds.latest_end_ms),
  }
}

const showTeam = ({ has_team, team_alerted_at, team_acknowledged_at, team_acknowledged_by }: ReadIncident) =>
  has_team
    ? {
        alerted_at: isoOrNull(team_alerted_at),
        acknowledged_at: isoOrNull(team_acknowledged_at),
        acknowledged_by: team_acknowledged_by,
      }
    : null

/** Omits the columns from which `outage` and `team` are derived. */
function plainMembers({
  last_good_at,
  first_fail_at,
  last_fail_at,
  first_pass_at,
  shown_from_failure,
  lost,
  ...row
}: ReadIncident) {
  const { has_team, team_alerted_at, team_acknowledged_at, team_acknowledged_by, ...plain } = row
  return plain
}

export const showIncident = (row: ReadIncident): Omit<Static<typeof Incident>, 'correction'> => ({
  ...plainMembers(row),
  team: showTeam(row),
  since_at: isoTime(row.since_at),
  outage: showOutage(row),
  opened_at: isoTime(row.opened_at),
  acknowledged_at: isoOrNull(row.acknowledged_at),
  resolved_at: isoOrNull(row.resolved_at),
  cause: { ...publicCause(row.cause), code: shownCodeOf(row.cause) },
  diagnosis: showDiagnosis(row.cause),
  vantages: row.vantages.map(showLocation),
  quorum: row.quorum && showQuorum(row.quorum),
  every_test_failed: row.kind === 'unconfirmed' && everyTestFailed(row.vantages),
})

/** Only an incident that has ended can have a correction, so open ones cost no statement. */
export async function showIncidents(
  sql: Sql,
  whose: Whose,
  rows: readonly ReadIncident[],
): Promise<Static<typeof Incident>[]> {
  const ended = rows.filter(({ resolved_at }) => resolved_at !== null).map(({ id }) => id)
  const corrections = await findCorrections(sql, whose, 'incident_id', ended)
  const byIncident = new Map(corrections.map((one) => [one.incident_id, showCorrection(one)]))
  return rows.map((row) => ({ ...showIncident(row), correction: byIncident.get(row.id) ?? null }))
}
