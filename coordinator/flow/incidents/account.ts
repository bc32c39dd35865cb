/** Gathers what a reader may know of an incident, and has its account written. */
import { teamId } from '../../core/access/team.ts'
import { everyTestFailed } from '../../core/evaluation/every-test-failed.ts'
import { type Account, writeAccount } from '../../core/incidents/account/account.ts'
import { type Acknowledged, holds, type Reader } from '../../core/incidents/account/facts.ts'
import { fullNameOf } from '../../core/notifications/summary.ts'
import { timeZoneOf } from '../../store/access/customers.ts'
import type { Key } from '../../store/db/batch.ts'
import type { Sql } from '../../store/db/connection.ts'
import { findCorrections } from '../../store/history/corrections.ts'
import {
  type AccountEvent,
  type Background,
  listAccountEvents,
  listNeighbors,
  listSentAlerts,
  readBackground,
} from '../../store/incidents/account.ts'
import { findIncident, outageTimesOf, type ReadIncident } from '../../store/incidents/incidents.ts'

/** By default its times are in the customer's zone. */
export async function readAccount(
  sql: Sql,
  key: Key,
  reader: Reader,
  timeZone?: string,
): Promise<Account | undefined> {
  const incident = await findIncident(sql, reader === 'operator' ? null : key.customer_id, key.id)
  if (incident === undefined) return undefined
  const [background, events, alerts, neighbors, zone, [correction]] = await Promise.all([
    readBackground(sql, incident),
    listAccountEvents(sql, incident),
    listSentAlerts(sql, incident, reader),
    listNeighbors(sql, incident, reader),
    timeZone ?? timeZoneOf(sql, incident.customer_id),
    findCorrections(sql, incident.customer_id, 'incident_id', [incident.id]),
  ])
  const detailOf = (type: AccountEvent['type']) => events.find((event) => event.type === type)?.detail
  const firstCause = (detailOf('confirmed') ?? detailOf('opened'))?.cause?.text
  const names = neighbors.map(({ monitor_name, customer_id: id, customer_name: name }) =>
    fullNameOf({ monitor_name, ...(id !== incident.customer_id && { customer: { id, name } }) }),
  )
  const [neighbor] = neighbors
  return writeAccount(
    {
      ...incident,
      domain: background.domain,
      may_be_down:
        background.is_witnessed || detailOf('witnessed') !== undefined || everyTestFailed(incident.vantages),
      times: outageTimesOf(incident),
      opened_ms: incident.opened_at,
      is_past: detailOf('resolved')?.over_before_heard === true,
      first_cause: (detailOf('cause_changed') && firstCause) ?? null,
      delay: detailOf('resolved')?.delay ?? null,
      votes: incident.vantages,
      group: neighbor
        ? { server: incident.server_name ?? incident.server ?? '', count: neighbor.count, names }
        : null,
      alerts,
      holds: holds.flatMap((type) =>
        events.flatMap((event) => (event.type === type ? { type, at_ms: event.at } : [])),
      ),
      team_alerted_ms: reader === 'customer' ? incident.team_alerted_at : null,
      acknowledged: acknowledgementsOf(incident, background),
      correction,
      now_ms: background.now_ms,
    },
    zone,
  )
}

function acknowledgementsOf(incident: ReadIncident, { unnamed, put_off_ms }: Background): Acknowledged[] {
  const { acknowledged_at, acknowledged_by, team_acknowledged_at, team_acknowledged_by } = incident
  const all: Acknowledged[] = []
  if (team_acknowledged_at !== null)
    all.push({
      side: 'team',
      at_ms: team_acknowledged_at,
      by: unnamed.includes(teamId) ? null : team_acknowledged_by,
    })
  // The team's acknowledgement is copied to a customer without a policy, as `operator`.
  if (acknowledged_at !== null && !(acknowledged_by === 'operator' && all.length > 0))
    all.push({
      side: 'customer',
      at_ms: acknowledged_at,
      by: unnamed.includes(incident.customer_id) ? null : acknowledged_by,
    })
  if (put_off_ms !== null) all.push({ side: 'operator', at_ms: put_off_ms, by: 'operator' })
  return all
}
