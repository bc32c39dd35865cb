/**
 * Opens and confirms incidents and logs their events, in the caller's transaction. It sends nothing, and only
 * requests a run of the alerting engine.
 */

import { isoTime } from '../../../common/durations.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { isFlapping } from '../../core/alerting/flapping.ts'
import type { EvaluationEffect } from '../../core/evaluation/evidence.ts'
import { staleAfterMs } from '../../core/evaluation/verdict.ts'
import { publicCause } from '../../core/incidents/cause.ts'
import { codeFrom, codeLength } from '../../core/incidents/code.ts'
import { openEscalations } from '../../store/alerting/reviews.ts'
import type { ClaimedMonitor } from '../../store/evaluation/evaluation.ts'
import { readEarlierOutages } from '../../store/incidents/earlier-outages.ts'
import {
  confirmIncident,
  findTakenCodes,
  insertIncidents,
  type NewIncident,
} from '../../store/incidents/incident-log.ts'
import { corroborateIncident } from '../../store/incidents/unconfirmed.ts'
import type { Transaction } from '../context.ts'
import { findCauses, reviseCauses } from './cause.ts'
import { announceIncidents, noteChanges } from './incident.ts'
import { type IncidentEvent, logIncidentEvents } from './incident-log.ts'
import { endMonitoringOutage } from './monitoring-outage.ts'
import { recordOutageEnds } from './outage-ends.ts'
import { findOutageStarts } from './outage-starts.ts'

type Todo<Kind> = { monitor: ClaimedMonitor; effect: Extract<EvaluationEffect, { kind: Kind }> }
type Opening = Todo<'open_incident' | 'past_incident'>
type Change<Kind> = Todo<Kind> & { id: string }

/** An outage that ended before its results arrived is opened and resolved at once. */
export async function openIncidents(
  tx: Transaction,
  openings: readonly Opening[],
): Promise<(Opening & { id: string })[]> {
  if (openings.length === 0) return []
  const { sql, runtime } = tx
  const [explained, codes, flaps, startOf] = await Promise.all([
    findCauses(
      tx,
      openings.map((opening) => ({ ...opening, votes: opening.effect.votes, id: uuidv7(runtime) })),
    ),
    freeCodes(tx, openings.length),
    readFlapping(tx, openings),
    findOutageStarts(sql, openings),
  ])
  const incidents = explained.map(({ monitor, effect, id, cause }, index): NewIncident => {
    const isPast = effect.kind === 'past_incident'
    const kind = isPast ? 'down' : effect.incident_kind
    const witnessed = !isPast && effect.witnessed
    const start = kind === 'down' ? startOf(effect) : undefined
    return {
      id,
      customer_id: monitor.customer_id,
      monitor_id: monitor.monitor_id,
      code: codes[index] ?? '',
      kind,
      since_at: effect.since_ms,
      last_good_at: effect.last_good_ms,
      opened_at: monitor.now_ms,
      flapping: (kind === 'down' || witnessed) && flaps(monitor),
      witnessed_at: witnessed ? monitor.now_ms : null,
      cause,
      vantages: effect.votes,
      quorum: start?.quorum,
      first_fail_at: start?.first_fail_ms ?? null,
      ...(isPast && {
        end: {
          resolved_at: monitor.now_ms,
          last_fail_at: effect.last_fail_ms,
          first_pass_at: effect.first_pass_ms,
        },
      }),
    }
  })
  const opened = incidents.map((incident): IncidentEvent => {
    const { kind, code, cause, vantages: votes, flapping } = incident
    const detail = { kind, code, cause: publicCause(cause), votes, ...(flapping && { flapping }) }
    return { incident, at_ms: incident.opened_at, type: 'opened', detail }
  })
  await insertIncidents(sql, incidents)
  const over = await endPastOutages(tx, explained)
  await Promise.all([
    logIncidentEvents(tx, [...opened, ...over]),
    openEscalations(
      sql,
      incidents.map(({ id }) => id),
    ),
    announceIncidents(tx, incidents),
  ])
  return explained
}

/** Returns the events that say so. */
async function endPastOutages(
  { sql }: Transaction,
  opened: readonly (Opening & { id: string })[],
): Promise<IncidentEvent[]> {
  const all = opened.flatMap(({ monitor: { customer_id, now_ms }, effect, id }) =>
    effect.kind === 'past_incident' ? { ...effect, customer_id, id, now_ms } : [],
  )
  const ends = await recordOutageEnds(
    sql,
    all.flatMap(({ customer_id, id, back_ms }) =>
      back_ms === undefined ? [] : { customer_id, id, passing: [], back_ms },
    ),
  )
  return all.map(({ customer_id, id, now_ms, ended_ms }) => ({
    incident: { customer_id, id },
    at_ms: now_ms,
    type: 'resolved',
    detail: { over_before_heard: true, ended_at: isoTime(ends.get(id)?.first_pass_ms ?? ended_ms) },
  }))
}

export async function confirmIncidents(
  tx: Transaction,
  changes: readonly Change<'confirm_incident'>[],
): Promise<void> {
  const [first] = changes
  if (first === undefined) return
  const [confirmed, startOf] = await Promise.all([
    withEvidence(tx, changes),
    findOutageStarts(tx.sql, changes),
  ])
  await Promise.all(
    confirmed.map(({ incident, monitor, effect, flapping, cause }) =>
      confirmIncident(tx.sql, {
        ...incident,
        since_at: effect.since_ms,
        last_good_at: effect.last_good_ms,
        good_from_ms: effect.since_ms - staleAfterMs(monitor.rules),
        flapping,
        cause,
        vantages: effect.votes,
        quorum: startOf(effect)?.quorum,
        first_fail_at: startOf(effect)?.first_fail_ms ?? null,
      }),
    ),
  )
  await noteChanges(
    tx,
    confirmed.map(({ incident, monitor, effect, cause }) => ({
      incident,
      at_ms: monitor.now_ms,
      type: 'confirmed',
      detail: { cause: publicCause(cause), votes: effect.votes },
    })),
  )
  await endMonitoringOutage(tx, first.monitor.now_ms)
}

/** Records that a quorum of independent locations has started or stopped seeing failures. */
export async function noteCorroborations(
  tx: Transaction,
  changes: readonly Change<'corroborate_incident'>[],
): Promise<void> {
  if (changes.length === 0) return
  const noted = await withEvidence(tx, changes)
  await Promise.all(
    noted.map(({ incident, monitor, effect: { witnessed, votes, since_ms }, flapping, cause }) => {
      const since = since_ms === undefined ? {} : { since_ms }
      const seen = { at_ms: monitor.now_ms, cause, vantages: votes, flapping, ...since }
      return corroborateIncident(tx.sql, incident, witnessed ? seen : null)
    }),
  )
  await noteChanges(
    tx,
    noted.map(({ incident, monitor, effect: { witnessed, votes } }) => ({
      incident,
      at_ms: monitor.now_ms,
      type: witnessed ? 'witnessed' : 'passes_again',
      detail: { votes },
    })),
  )
}

/** Adds the cause by the new votes, and whether the monitor flaps. */
async function withEvidence<T extends Change<'confirm_incident' | 'corroborate_incident'>>(
  tx: Transaction,
  changes: readonly T[],
) {
  const [revised, flaps] = await Promise.all([
    reviseCauses(
      tx,
      changes.map((change) => ({ ...change, votes: change.effect.votes })),
    ),
    readFlapping(tx, changes),
  ])
  return revised.map((change) => ({
    ...change,
    incident: { customer_id: change.monitor.customer_id, id: change.id },
    flapping: flaps(change.monitor),
  }))
}

async function readFlapping({ sql }: Transaction, todos: readonly { monitor: ClaimedMonitor }[]) {
  const outagesOf = await readEarlierOutages(
    sql,
    todos.map(({ monitor }) => monitor),
  )
  return (monitor: ClaimedMonitor): boolean => isFlapping(outagesOf(monitor), monitor.now_ms)
}

async function freeCodes({ sql, runtime }: Transaction, count: number): Promise<string[]> {
  const free = new Set<string>()
  while (free.size < count) {
    const codes = Array.from({ length: count - free.size }, () => codeFrom(runtime.randomBytes(codeLength)))
    const taken = await findTakenCodes(sql, codes)
    for (const code of codes) if (!taken.includes(code)) free.add(code)
  }
  return [...free]
}
