/** The notifications that were sent, in the form that the oracle reads. */

import type { EvaluationEffect, VoteView } from '../../coordinator/core/evaluation/evidence.ts'
import { sawFailure } from '../../coordinator/core/evaluation/votes.ts'
import type { OutageEnd } from '../../coordinator/core/history/outage-end.ts'

/** `witnesses`: the locations whose tests it was read from. */
export type StatedEnd = OutageEnd & { witnesses: readonly string[] }

export type Notification = {
  atMs: number
  kind: 'down' | 'past' | 'unconfirmed'
  sinceMs: number
  /** The start of the last good test before the outage. */
  lastGoodMs: number | null
  votes: VoteView[]
  resolvedMs: number | null
  end?: StatedEnd
  /** When a past outage was over. */
  endedMs?: number
  /** For an unconfirmed incident, when a quorum of independent locations had failed, or null. */
  corroboratedMs?: number | null
  /** Set if the customer got MAYBE DOWN without a wait for the operator. */
  maybeDown?: { atMs: number; votes: VoteView[] } | undefined
}

/** The effects of an evaluation, other than test requests. */
export type EvaluatedEffect = Exclude<EvaluationEffect, { kind: 'ask' }>
/** A blocked sender is shown as a warning and alerts nobody. */
type AlertingEffect = Exclude<EvaluatedEffect, { kind: 'sender_blocked' | 'block_ended' }>

export type Told = { pages: Notification[] }

/** Adds or resolves notifications. Returns the log line. */
export function carryOut(told: Told, effect: EvaluatedEffect, votes: VoteView[], atMs: number): string {
  if (effect.kind === 'sender_blocked' || effect.kind === 'block_ended')
    return `notice ${effect.kind} ${effect.probe_id}`
  return tell(told, effect, votes, atMs)
}

/**
 * When a quorum confirms an incident and no good test is known any more, the one known at its opening counts,
 * if it was sent before the first failure (coordinator/store/incidents/incident-log.ts).
 */
const stillGoodMs = (knownMs: number | null | undefined, sinceMs: number): number | null =>
  typeof knownMs === 'number' && knownMs < sinceMs ? knownMs : null

/** As coordinator/core/alerting/holds.ts decides. */
function maybeDownBy(all: VoteView[], atMs: number): Notification['maybeDown'] {
  const votes = all.filter(sawFailure)
  return votes.length > 0 && votes.every(({ final }) => final) ? { atMs, votes } : undefined
}

function tell({ pages }: Told, effect: AlertingEffect, votes: VoteView[], atMs: number): string {
  if (effect.kind === 'resolve_incident') {
    for (const notification of pages) notification.resolvedMs ??= atMs
    return 'RESOLVED'
  }
  if (effect.kind === 'past_incident') {
    const { since_ms: sinceMs, last_good_ms: lastGoodMs, votes: pastVotes } = effect
    pages.push({
      atMs,
      kind: 'past',
      sinceMs,
      lastGoodMs,
      votes: pastVotes,
      resolvedMs: atMs,
      endedMs: effect.ended_ms,
    })
    return `PAGE past since ${new Date(sinceMs).toISOString()}`
  }
  if (effect.kind === 'corroborate_incident') {
    const open = pages.findLast((notification) => notification.resolvedMs === null)
    if (open !== undefined && effect.witnessed) {
      open.corroboratedMs ??= atMs
      open.maybeDown ??= maybeDownBy(effect.votes, atMs)
    }
    return effect.witnessed ? 'a quorum has seen it' : 'mail passes again for some'
  }
  const open = pages.findLast((notification) => notification.resolvedMs === null)
  const kind = effect.kind === 'confirm_incident' ? 'down' : effect.incident_kind
  if (effect.kind === 'confirm_incident' && open !== undefined) open.resolvedMs = atMs
  const told = effect.votes.length > 0 ? effect.votes : votes
  const keptMs = effect.kind === 'confirm_incident' ? stillGoodMs(open?.lastGoodMs, effect.since_ms) : null
  const lastGoodMs = effect.last_good_ms ?? keptMs
  const corroboratedMs = effect.kind === 'open_incident' && effect.witnessed ? atMs : null
  pages.push({
    atMs,
    kind,
    sinceMs: effect.since_ms,
    lastGoodMs,
    votes: told,
    resolvedMs: null,
    corroboratedMs,
    maybeDown: maybeDownBy(told, atMs),
  })
  const said = effect.votes.map(({ probe_id, vote, outcome }) => `${probe_id} ${vote} ${outcome ?? ''}`)
  return `PAGE ${kind}: ${said.join(', ')}`
}
