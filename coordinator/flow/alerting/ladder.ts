/** Reads an incident's escalation ladders: the notification log, and the engine's forecast. */
import { teamId } from '../../core/access/team.ts'
import { type Forecast, forecast } from '../../core/alerting/forecast.ts'
import { type Groupable, withTheirGroups } from '../../core/alerting/groups.ts'
import { type Ladder, rungsOf, withStatus } from '../../core/alerting/ladder.ts'
import { readLoggedAlerts } from '../../store/alerting/ladder.ts'
import { listLive } from '../../store/alerting/subjects.ts'
import { readOneSnapshot } from '../../store/db/batch.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { ReadIncident } from '../../store/incidents/incidents.ts'
import { type DatabaseContext, inTransaction, type Transaction } from '../context.ts'
import type { HeavyWork } from '../heavy-work.ts'
import { massOutageHold } from './mass-outage-hold.ts'
import { RunTooLarge, readInputs } from './read-inputs.ts'
import { readOperatorFacts } from './safeguards.ts'

/** `incident` must have been found with the reader's own rights. */
export type LadderRequest = { incident: ReadIncident; rights: 'operator' | 'customer' }
type Limited = LadderRequest & { sizeMax?: number }

/** A fraction of what the engine does in the main process, because a forecast is several runs. */
const mainSizeMax = 300

/** A large escalation is read by a worker, for which it waits until `signal` aborts. */
export async function readLadders(
  context: DatabaseContext & { heavyWork: HeavyWork },
  request: LadderRequest,
  signal?: AbortSignal,
): Promise<Ladder[]> {
  try {
    return await readLaddersHere(context, { ...request, sizeMax: mainSizeMax })
  } catch (error) {
    if (!(error instanceof RunTooLarge)) throw error
  }
  const owner = request.rights === 'operator' ? 'operator' : request.incident.customer_id
  const task = { module: import.meta.url, run: readLaddersHere }
  return await context.heavyWork.run(
    { owner, name: 'ladder', ...(signal && { signal }) },
    task,
    () => request,
  )
}

/**
 * It sees all rows, because the holds depend on the whole installation. A customer gets neither the team's
 * ladder nor the alerts to the operator.
 */
export const readLaddersHere = (context: DatabaseContext, request: Limited): Promise<Ladder[]> =>
  inTransaction(context, async (tx) => {
    const { incident, rights } = request
    await readOneSnapshot(tx.sql)
    const ofTeam = incident.has_team && rights === 'operator' ? [await readLadder(tx, 'team', request)] : []
    const ladders = [...ofTeam, await readLadder(tx, 'customer', request)]
    return ladders.filter((ladder) => !(incident.has_team && isLeftToTeam(ladder)))
  })

/** The team's acknowledgement is copied to such a customer, as `operator`. */
const isLeftToTeam = ({ owner, state, taken, acknowledged }: Ladder): boolean =>
  owner === 'customer' &&
  (state === 'no_policy' || state === 'ended') &&
  taken.length === 0 &&
  (acknowledged === null || acknowledged.by === 'operator')

async function readLadder(tx: Transaction, owner: Ladder['owner'], request: Limited): Promise<Ladder> {
  const { incident, rights, sizeMax = null } = request
  const [ownerId, at_ms, by] =
    owner === 'team'
      ? [teamId, incident.team_acknowledged_at, incident.team_acknowledged_by]
      : [incident.customer_id, incident.acknowledged_at, incident.acknowledged_by]
  const [logged, { alerts, ...outlook }] = await Promise.all([
    readLoggedAlerts(tx.sql, ownerId, incident.id, rights),
    incident.resolved_at === null ? readForecast(tx, ownerId, incident.id, sizeMax) : ended,
  ])
  return {
    owner,
    taken: rungsOf(logged.alerts.map(withStatus)),
    omitted_rounds: logged.omitted_rounds,
    acknowledged: at_ms === null ? null : { at_ms, by },
    upcoming: rungsOf(alerts),
    ...outlook,
  }
}

type Outlook = Forecast & Pick<Ladder, 'is_approximate'>
const ended: Outlook = { state: 'ended', alerts: [], continues: false, is_approximate: false }

/** A group can have thousands of incidents. A few are enough to show how their alerts are combined. */
const searchedMax = 100
const groupMax = 12
const sampleSize = 3

async function readForecast(
  tx: Transaction,
  ownerId: string,
  id: string,
  sizeMax: number | null,
): Promise<Outlook> {
  const { sql } = tx
  const [now_ms, live] = await Promise.all([
    databaseNowMs(sql),
    listLive(sql, ownerId, [id], searchedMax + 1, searchedMax),
  ])
  const group = closestFirst(withTheirGroups(live, [id]), id)
  const chosen = group.length > groupMax ? group.slice(0, sampleSize) : group
  const [{ subjects, people }, mass_outage] = await Promise.all([
    readInputs(sql, ownerId, chosen, { now_ms, sizeMax }),
    massOutageHold(tx, [], now_ms),
  ])
  const subject = subjects.find((one) => one.id === id)
  if (subject === undefined) return { ...ended, state: 'no_policy' }
  const operator = await readOperatorFacts(tx, ownerId, subjects)
  const input = { now_ms, is_team: ownerId === teamId, subjects, ...people, mass_outage, operator }
  return {
    ...forecast(input, subject),
    is_approximate: live.length >= searchedMax || group.length > groupMax,
  }
}

/** The incident itself, then the oldest, whose escalation the others have joined. */
const closestFirst = (group: readonly Groupable[], id: string): Groupable[] =>
  group.toSorted((a, b) => Number(b.id === id) - Number(a.id === id) || a.id.localeCompare(b.id))
