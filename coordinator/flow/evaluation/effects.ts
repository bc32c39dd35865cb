/** Carries out the effects of many evaluations, those of one kind together. */
import type { EvaluationEffect } from '../../core/evaluation/evidence.ts'
import { announceAll } from '../../store/db/announce.ts'
import type { ClaimedMonitor } from '../../store/evaluation/evaluation.ts'
import { readTestEvidence } from '../../store/history/results.ts'
import type { Transaction } from '../context.ts'
import { resolveIncidents } from '../incidents/incident.ts'
import { confirmIncidents, noteCorroborations, openIncidents } from '../incidents/open-incidents.ts'
import { requestTests } from '../monitors/request-tests.ts'

type Todo<Kind extends EvaluationEffect['kind'] = EvaluationEffect['kind']> = {
  monitor: ClaimedMonitor
  effect: Extract<EvaluationEffect, { kind: Kind }>
}

const ofKind = <Kind extends EvaluationEffect['kind']>(
  all: readonly Todo[],
  ...kinds: Kind[]
): Todo<Kind>[] =>
  all.filter((todo): todo is Todo & Todo<Kind> => kinds.some((kind) => kind === todo.effect.kind))

/** Returns a way to get the id of a monitor's incident that is open afterwards. */
export async function applyEffects(
  tx: Transaction,
  evaluated: readonly { monitor: ClaimedMonitor; effects: readonly EvaluationEffect[] }[],
): Promise<(monitor: ClaimedMonitor) => string | null> {
  const todos = evaluated.map(({ monitor, effects }) => effects.map((effect): Todo => ({ monitor, effect })))
  const open = new Map(evaluated.map(({ monitor }) => [monitor, monitor.incident_id]))
  // A monitor's incident changes in order: each step has at most one change of each monitor.
  const changes = todos.map((its) => its.filter(({ effect }) => 'votes' in effect))
  for (let step = 0; changes.some((its) => step < its.length); step++) {
    const now = changes.flatMap((its) => its[step] ?? [])
    // Service checks go first, because the diagnosis of a round trip quotes their incidents.
    const services = now.filter(({ monitor }) => monitor.port !== null)
    const others = now.filter(({ monitor }) => monitor.port === null)
    for (const some of [services, others]) await changeIncidents(tx, some, open)
  }
  const all = todos.flat()
  for (const [cause, asks] of Map.groupBy(ofKind(all, 'ask'), ({ effect }) => effect.cause))
    await requestTests(
      tx,
      cause,
      asks.map(({ monitor: { customer_id, monitor_id }, effect: { probe_id, retry_login = false } }) => ({
        customer_id,
        monitor_id,
        probe_id,
        retry_login,
      })),
    )
  await logBlocks(tx, all)
  return (monitor) => open.get(monitor) ?? null
}

async function changeIncidents(
  tx: Transaction,
  todos: readonly Todo[],
  open: Map<ClaimedMonitor, string | null>,
): Promise<void> {
  const ofOpen = <Kind extends EvaluationEffect['kind']>(kind: Kind) =>
    ofKind(todos, kind).flatMap((todo) => {
      const id = open.get(todo.monitor)
      return id ? { ...todo, id } : []
    })
  await confirmIncidents(tx, ofOpen('confirm_incident'))
  await noteCorroborations(tx, ofOpen('corroborate_incident'))
  const ended = ofOpen('resolve_incident')
  await resolveIncidents(
    tx,
    ended.map(({ monitor: { customer_id, now_ms }, id, effect }) => ({
      customer_id,
      id,
      now_ms,
      votes: effect.votes,
    })),
  )
  for (const { monitor } of ended) open.set(monitor, null)
  for (const { monitor, effect, id } of await openIncidents(
    tx,
    ofKind(todos, 'open_incident', 'past_incident'),
  ))
    if (effect.kind === 'open_incident') open.set(monitor, id)
}

/** Sends no alert. The log and the monitor's `notice` say that the probe needs to be allowed. */
async function logBlocks({ sql, logger }: Transaction, all: readonly Todo[]): Promise<void> {
  const blocks = ofKind(all, 'sender_blocked')
  const testOf = await readTestEvidence(
    sql,
    blocks.map(({ monitor, effect }) => ({ customer_id: monitor.customer_id, id: effect.test_id })),
  )
  for (const { monitor, effect } of blocks) {
    const detail = testOf(monitor.customer_id, effect.test_id)?.detail
    const rejection = { server: detail?.mx, words: detail?.dsn_words ?? detail?.server_words }
    logger.warn(
      { monitor: monitor.monitor_id, probe: effect.probe_id, ...rejection },
      'a mail server rejects the probe by policy',
    )
  }
  for (const { monitor, effect } of ofKind(all, 'block_ended'))
    logger.info({ monitor: monitor.monitor_id, probe: effect.probe_id }, 'the probe is no longer rejected')
  await announceAll(
    sql,
    'live',
    ofKind(all, 'sender_blocked', 'block_ended').map(({ monitor: { customer_id, monitor_id: id } }) => ({
      kind: 'monitor',
      customer_id,
      id,
    })),
  )
}
