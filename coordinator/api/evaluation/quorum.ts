/** The votes on an unconfirmed failure. They are worked out when asked for, so evaluation stores none. */

import { KeyedLimiter } from '../../../common/keyed-limiter.ts'
import { type Confirmation, MonitorQuorum } from '../../contract/evaluation/quorum.ts'
import { ById } from '../../contract/schemas.ts'
import { quorumProgress } from '../../core/evaluation/quorum-progress.ts'
import { isInDoubt } from '../../core/monitors/display-status.ts'
import { readEvidence } from '../../flow/evaluation/evaluate.ts'
import { findOutageStarts } from '../../flow/incidents/outage-starts.ts'
import { statedTimeToAlert } from '../../flow/monitors/time-to-alert.ts'
import { found } from '../../manage/errors.ts'
import { only } from '../../store/db/listing.ts'
import { readByKeyAs } from '../../store/db/read-as.ts'
import { findMonitor, type MonitorRow } from '../../store/monitors/monitor-rows.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { showCurrentFailure } from '../monitors/monitor-failure.ts'
import { RateLimited } from '../problem.ts'
import { isoOrNull } from '../views.ts'
import { showQuorum } from './quorum-view.ts'

const schema = {
  tags: ['monitors'],
  operationId: 'getQuorum',
  summary: 'Show why a failure is not confirmed yet',
  description: "Once it is confirmed, the votes are in the incident's `quorum`.",
  params: ById,
  response: { 200: MonitorQuorum },
}

function refuse(): never {
  throw new RateLimited('Too many of these requests are waiting', 5)
}

export function registerQuorum(app: ApiServer, context: ApiContext): void {
  // The evidence is read outside the caller's share of the database connections.
  const callers = new KeyedLimiter({ runningPerKeyMax: 1, waitingPerKeyMax: 300 })
  app.get('/monitors/:id/quorum', { config: { needs: 'read' }, schema }, async ({ identity, params }) => {
    const whose = identity.customer_id
    const monitor = found(await read(context, whose, (sql) => findMonitor(sql, whose, params.id)), 'monitor')
    const confirmation = isInDoubt(monitor)
      ? await callers.run(whose ?? '', () => readConfirmation(context, monitor), refuse)
      : null
    return { monitor_id: monitor.id, confirmation }
  })
}

async function readConfirmation(context: ApiContext, row: MonitorRow): Promise<Confirmation | null> {
  const { database, settings } = context
  const key = { customer_id: row.customer_id, monitor_id: row.id }
  // Whether a failure counts depends on the probe's tests for other customers. Only that verdict is shown.
  const { monitor, evidence } = only(
    await readByKeyAs(database, null, (sql) => readEvidence({ sql, settings }, [key])),
  )
  const progress = quorumProgress(monitor.state, monitor.rules, evidence, monitor.now_ms)
  if (progress === null) return null
  const { record, awaited, round } = progress
  const effect = round && { since_ms: round.since_ms, last_good_ms: round.last_good_ms, quorum: record }
  const start =
    effect &&
    (await readByKeyAs(database, null, (sql) => findOutageStarts(sql, [{ monitor, effect }])))(effect)
  const canConfirm = !awaited.some(({ kind }) => kind === 'more_failures' || kind === 'more_locations')
  const installation = await context.backing()
  const { locations } = statedTimeToAlert(row, installation)
  const failure =
    round && showCurrentFailure({ ...row, suspected_ms: round.since_ms }, locations, installation)
  return {
    ...showQuorum(start?.quorum ?? record),
    awaited: awaited.map(({ due_ms, ...what }) => ({ ...what, due_at: isoOrNull(due_ms) })),
    votes_due_at: isoOrNull(round && round.deadline_ms > monitor.now_ms ? round.deadline_ms : null),
    alerts_at: canConfirm ? (failure?.alerts_at ?? null) : null,
  }
}
