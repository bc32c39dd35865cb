/** Tells the operator of monitors that cannot be evaluated. core/incidents/monitoring-outage.ts decides. */
import type { Destination, IncidentSubject } from '../../core/alerting/inputs.ts'
import { unevaluatedMonitorsMin } from '../../core/alerting/many-at-once.ts'
import { notificationFactsOf } from '../../core/alerting/wording.ts'
import {
  type MonitoringOutage,
  owedToDestination,
  reportUnevaluated,
  type Uncovered,
} from '../../core/incidents/monitoring-outage.ts'
import { isSystem } from '../../core/notifications/channels.ts'
import { listLive } from '../../store/alerting/subjects.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { withRetry } from '../../store/db/retry.ts'
import {
  hasBlind,
  lockMonitoringOutage,
  saveMonitoringOutage,
} from '../../store/incidents/monitoring-outage.ts'
import { listLostCover, listUncovered, withdrawFaultAcknowledgement } from '../../store/warnings/cover.ts'
import { type DatabaseContext, inTransaction, type Transaction } from '../context.ts'
import { logIncidentEvent } from '../incidents/incident-log.ts'
import { operatorsOf } from '../notifications/operators.ts'
import { logNoOperator, notifyOperator } from '../notifications/write-notifications.ts'
import { coverIncidents } from '../warnings/cover.ts'
import { readInputs } from './read-inputs.ts'

/** How many incidents are explained anew at a time. If more have lost their cover, BLIND is sent. */
const batchSize = 1000

/** `fresh`: the incidents that the engine has not seen yet. `aloneIds`: those that came before BLIND. */
type Situation = {
  outage: MonitoringOutage | null
  unjudged: number
  fresh: readonly IncidentSubject[]
  aloneIds: readonly string[]
}

/** `fresh`: unconfirmed incidents not on hold, oldest first. The stored count already includes them. */
export async function notifyUnevaluated(tx: Transaction, fresh: readonly IncidentSubject[], nowMs: number) {
  if (fresh.length === 0) return
  await coverIncidents(tx, idsOf(fresh), nowMs)
  const locked = await lockMonitoringOutage(tx.sql, fresh.length)
  const destinations = operatorsOf(tx)
  const situation = { ...locked, fresh, aloneIds: [] as string[] }
  for (const [index, subject] of fresh.entries()) {
    const incident = { customer_id: subject.customer.id, id: subject.id, code: subject.incident.code }
    const unjudged = locked.unjudged - (fresh.length - 1 - index)
    const { outage, mode } = reportUnevaluated(situation.outage, unjudged, incident, nowMs)
    if (mode === 'alone') situation.aloneIds.push(incident.id)
    else if (outage !== null && incident.id !== outage.incident_id)
      await logIncidentEvent(tx, incident, nowMs, 'page_suppressed_by_blind_spell', {
        code: outage.code,
        unjudged,
      })
    if (mode === 'together') {
      tx.logger.error(
        { unjudged, code: outage?.code },
        'monitoring outage: many monitors have unknown status',
      )
      await saveMonitoringOutage(tx.sql, outage)
      Object.assign(situation, { outage, unjudged })
    }
    if (mode !== 'not' && destinations.length === 0)
      await logNoOperator(tx, incident, nowMs, mode === 'alone' ? 'unconfirmed' : 'blind')
  }
  await tell(tx, destinations, situation, nowMs)
}

/** Reports the incidents that a fault stood for, and no longer does. */
export async function reportUncovered(context: DatabaseContext): Promise<void> {
  const inOwn = (work: (tx: Transaction, nowMs: number) => Promise<void>) =>
    withRetry(context.runtime, () =>
      inTransaction(context, async (tx) => work(tx, await databaseNowMs(tx.sql))),
    )
  const people = operatorsOf(context).filter(({ channel }) => !isSystem(channel))
  const lost = await Promise.all(
    people.map(({ address }) => listLostCover(context.database.system, address, batchSize)),
  )
  const [first] = lost.flat()
  if (first === undefined) return
  const ids = [...new Set(idsOf(lost.flat()))]
  // Another fault may have taken the first one's place. This is a transaction of its own, because an
  // acknowledgement locks the monitoring outage first, and then the incidents.
  await inOwn(async (tx, nowMs) => {
    await coverIncidents(tx, ids, nowMs)
    await withdrawFaultAcknowledgement(tx.sql, ids)
  }).catch((error: unknown) => {
    // A message too many is better than none.
    context.logger.error({ err: error }, 'cannot tell whether a fault explains an incident')
  })
  await inOwn(async (tx, nowMs) => {
    const { outage: open, unjudged } = await lockMonitoringOutage(tx.sql)
    // Maintenance may have hidden these incidents when their monitoring outage ended.
    const outage = open ?? reportUnevaluated(null, unjudged, first, nowMs).outage
    if (outage !== open) await saveMonitoringOutage(tx.sql, outage)
    const affected = people.filter((_, index) => lost[index]?.length)
    await tell(tx, affected, { outage, unjudged, fresh: [], aloneIds: [] }, nowMs)
  })
}

const idsOf = (rows: readonly { id: string }[]): string[] => rows.map(({ id }) => id)

/** The monitoring outage must be locked. */
async function tell(
  tx: Transaction,
  destinations: readonly Destination[],
  situation: Situation,
  nowMs: number,
) {
  const { outage, unjudged, fresh } = situation
  const owed = await Promise.all(
    destinations.map(async (to) => ({ to, ...(await readOwed(tx.sql, to, situation)) })),
  )
  const singles = owed.flatMap(({ to, singles }) => singles.map((incident) => ({ ...incident, to })))
  for (const [id, theirs] of Map.groupBy(singles, ({ id }) => id)) {
    const subject = fresh.find((one) => one.id === id) ?? (await readSubject(tx.sql, theirs[0], nowMs))
    if (subject === undefined) continue
    const incident = { customer_id: subject.customer.id, id, code: subject.incident.code }
    const alert = { type: 'unconfirmed', ...notificationFactsOf(subject) } as const
    const to = theirs.map(({ to }) => to)
    await notifyOperator(tx, incident, nowMs, { kind: 'unconfirmed', alert }, to)
  }
  const blind = owed.flatMap(({ to, is_blind }) => (is_blind ? to : []))
  if (outage === null || blind.length === 0) return
  const { customer_id, incident_id: id, code, round } = outage
  const alert = { type: 'blind', unjudged, code } as const
  await notifyOperator(tx, { customer_id, id, code }, nowMs, { kind: 'blind', alert, round }, blind)
}

/** It reads all unevaluated incidents only if that can lead to a message, because they may be thousands. */
async function readOwed(sql: Sql, to: Destination, { outage, fresh, aloneIds }: Situation) {
  const freshIds = idsOf(fresh)
  const has_blind = outage !== null && (await hasBlind(sql, to.address))
  const alone = await listUncovered(sql, to, { among: aloneIds, limit: unevaluatedMonitorsMin })
  const hasNews = async () =>
    fresh.length === 0 ||
    (outage !== null && (await listUncovered(sql, to, { among: freshIds, limit: 1 })).length > 0)
  const found =
    !has_blind && (await hasNews()) ? await listUncovered(sql, to, { limit: unevaluatedMonitorsMin }) : []
  const uncovered = found.map((one) => ({ ...one, is_told: one.is_told && !freshIds.includes(one.id) }))
  return owedToDestination({
    alone: aloneIds.flatMap((id) => alone.find((one) => one.id === id) ?? []),
    uncovered,
    is_outage: outage !== null,
  })
}

async function readSubject(sql: Sql, incident: Uncovered | undefined, now_ms: number) {
  if (incident === undefined) return undefined
  const live = await listLive(sql, incident.customer_id, [incident.id], 1, 0)
  const { subjects } = await readInputs(sql, incident.customer_id, live, { now_ms })
  return subjects.find((one): one is IncidentSubject => one.incident !== null)
}
