/**
 * The lifecycle of every warning:
 *
 *   pending ─► open ─► gone ─► closed ─► open again, if it is flapping
 *
 * Only a kind with delays is ever pending or gone. A pending warning whose condition ends is dropped.
 */
import { hourMs } from '../../../common/durations.ts'
import type { EvidenceBySubject, MonitorEvidence, SubjectType } from './evidence.ts'
import type { Condition } from './kind.ts'
import { kindOf, kindsAbout, timingOf, type WarningKind } from './kinds.ts'
import type { CloseReason, Warning } from './warning.ts'

/** Open warnings are reviewed this often even without results, which also picks up changed policies. */
const openReviewMs = hourMs

/** `known`: its current and recently closed warnings, oldest first. Returns them and any new ones. */
export function reconcile<S extends SubjectType>(
  subject: S,
  known: readonly Warning<S>[],
  evidence: EvidenceBySubject[S],
  newId: () => string,
  kinds: readonly WarningKind<S>[] = kindsAbout(subject),
): Warning<S>[] {
  const { now_ms } = evidence
  const followed = known.filter((warning) => isFollowed(warning, now_ms))
  const observed = kinds.flatMap((kind) => {
    const ofKind = followed.filter((warning) => warning.kind === kind)
    const open = ofKind.flatMap(({ closed_ms, facts }) => (closed_ms === null ? [facts] : []))
    return kindOf<S>(kind)
      .observe(evidence, open)
      .map((condition) => {
        const last = ofKind.findLast(({ key }) => key === condition.key)
        const warning = continued(last, condition, now_ms) ?? begun(kind, condition, last, now_ms, newId())
        return afterDelay(warning, now_ms)
      })
  })
  // A probe's result could name one condition twice.
  const distinct = [...new Map(observed.map((one) => [`${one.kind} ${one.key}`, one])).values()]
  const others = followed
    .filter(({ id }) => !distinct.some((warning) => warning.id === id))
    .map((warning) => {
      if (!isOpen(warning)) return warning
      const isOver = kindOf<S>(warning.kind).isOver(warning.facts, evidence)
      return isOver ? ended(warning, 'cleared', now_ms) : unobserved(warning, now_ms)
    })
  return [...others, ...distinct]
}

/** Takes the place of `reconcile` once the subject is gone. */
export const withoutSubject = <W extends Warning>(
  known: readonly W[],
  reason: CloseReason,
  nowMs: number,
): W[] =>
  known
    .filter((warning) => isFollowed(warning, nowMs))
    .map((warning) => (isOpen(warning) ? ended(warning, reason, nowMs) : warning))

export const isOpen = ({ closed_ms, pending_seen_ms }: Warning): boolean =>
  closed_ms === null && pending_seen_ms === null

/** Time in which nobody saw the condition, as while no coordinator ran, does not count towards the delay. */
const isFollowed = ({ kind, pending_seen_ms }: Warning, nowMs: number): boolean =>
  pending_seen_ms === null || nowMs - pending_seen_ms <= timingOf(kind).clearsAfterMs

const closedRecently = ({ kind, closed_ms }: Warning, nowMs: number): boolean =>
  closed_ms !== null && nowMs - closed_ms < timingOf(kind).flappingMs

/** Null if the condition needs a new warning. */
function continued<W extends Warning>(
  last: W | undefined,
  condition: Condition<object>,
  nowMs: number,
): W | null {
  if (last === undefined) return null
  const current = { ...last, ...condition, unobserved_since_ms: null, gone_ms: null }
  if (last.closed_ms === null) return { ...current, since_ms: last.since_ms }
  const reopens = last.flapping && last.close_reason === 'cleared' && closedRecently(last, nowMs)
  if (!reopens) return null
  return { ...current, closed_ms: null, close_reason: null, acknowledged_ms: null, acknowledged_by: null }
}

function begun<S extends SubjectType>(
  kind: WarningKind<S>,
  condition: Condition<object>,
  last: Warning | undefined,
  now_ms: number,
  id: string,
): Warning<S> {
  const isOfSameThing =
    last?.close_reason !== 'target_changed' && last?.close_reason !== 'destination_changed'
  const isBack = last !== undefined && isOfSameThing && closedRecently(last, now_ms)
  return {
    ...condition,
    id,
    kind,
    pending_seen_ms: now_ms,
    opened_ms: now_ms,
    unobserved_since_ms: null,
    gone_ms: null,
    flapping: isBack && last.close_reason === 'cleared',
    closed_ms: null,
    close_reason: null,
    muted_ms: isBack ? last.muted_ms : null,
    muted_by: isBack ? last.muted_by : null,
    ...(isBack && last.muted_by_id && { muted_by_id: last.muted_by_id }),
    ...(isBack && last.muted_by_staff && { muted_by_staff: true }),
    acknowledged_ms: null,
    acknowledged_by: null,
    escalates: false,
    notified: false,
  }
}

/** For a warning whose condition is seen now. `since_ms` may be by a probe's clock, and lie ahead. */
function afterDelay<W extends Warning>(warning: W, nowMs: number): W {
  if (warning.pending_seen_ms === null) return warning
  const { opensAfterMs } = timingOf(warning.kind)
  const withinMs = kindOf(warning.kind).opensWithinMs?.(warning.facts) ?? opensAfterMs
  return Math.max(0, nowMs - warning.since_ms) < Math.min(opensAfterMs, withinMs)
    ? { ...warning, pending_seen_ms: nowMs }
    : { ...warning, pending_seen_ms: null, opened_ms: nowMs }
}

function ended<W extends Warning>(warning: W, close_reason: CloseReason, nowMs: number): W {
  const gone_ms = warning.gone_ms ?? nowMs
  return nowMs - gone_ms < timingOf(warning.kind).clearsAfterMs
    ? { ...warning, gone_ms }
    : { ...warning, gone_ms: null, closed_ms: nowMs, close_reason }
}

/** It closes in the end, as when the server that presented a certificate was taken out of service. */
function unobserved<W extends Warning>(warning: W, nowMs: number): W {
  const unobserved_since_ms = warning.unobserved_since_ms ?? nowMs
  return nowMs - unobserved_since_ms < timingOf(warning.kind).unobservedMsMax
    ? { ...warning, unobserved_since_ms, gone_ms: null }
    : { ...warning, closed_ms: nowMs, close_reason: 'unobserved' }
}

/** The times at which a monitor must be reviewed again even if no result arrives. */
export function reviewTimes(warnings: readonly Warning[], evidence: MonitorEvidence): number[] {
  const changes = kindsAbout('monitor').flatMap((kind) => kindOf<'monitor'>(kind).changesAt?.(evidence) ?? [])
  const regular = warnings.some(({ closed_ms }) => closed_ms === null) ? [evidence.now_ms + openReviewMs] : []
  return [...changes, ...regular].filter((ms) => ms > evidence.now_ms)
}
