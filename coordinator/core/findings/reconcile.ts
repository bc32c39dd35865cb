/** Brings the findings of one monitor in line with its evidence. */
import { dayMs, hourMs } from '../../../common/durations.ts'
import type { Finding } from './finding.ts'
import type { Condition, FindingEvidence } from './kind.ts'
import { type FindingKind, findingKinds, kindOf } from './kinds.ts'

/** A condition that returns within this time is flapping. It must then stay away this long to be over. */
export const flappingMs = 6 * hourMs
/** For example, the server that presented a certificate was taken out of service. */
const unobservedMsMax = 7 * dayMs
/** Open findings are reviewed this often even without results, which picks up changed policies too. */
const openReviewMs = hourMs

/** `known`: the open and the recently closed findings, oldest first. Returns them and any new ones. */
export function reconcile(
  known: readonly Finding[],
  evidence: FindingEvidence,
  newId: () => string,
): Finding[] {
  const observed = findingKinds.flatMap((kind) =>
    kindOf(kind)
      .observe(evidence)
      .map((condition) => {
        const last = known.findLast((finding) => finding.kind === kind && finding.key === condition.key)
        return continued(last, condition, evidence.now_ms) ?? opened(kind, condition, last, evidence, newId())
      }),
  )
  // A probe's report could name one condition twice.
  const distinct = [...new Map(observed.map((one) => [`${one.kind} ${one.key}`, one])).values()]
  const others = known.filter(({ id }) => !distinct.some((finding) => finding.id === id))
  return [...others.map((finding) => notObserved(finding, evidence)), ...distinct]
}

/** Null if the condition needs a new finding. */
function continued(last: Finding | undefined, condition: Condition<object>, nowMs: number): Finding | null {
  if (last === undefined) return null
  const current = { ...last, ...condition, unobserved_since_ms: null }
  if (last.closed_ms === null) return { ...current, since_ms: last.since_ms }
  const reopens = last.flapping && last.close_reason === 'cleared' && closedRecently(last, nowMs)
  return reopens ? { ...current, closed_ms: null, close_reason: null } : null
}

function opened(
  kind: FindingKind,
  condition: Condition<object>,
  last: Finding | undefined,
  { now_ms }: FindingEvidence,
  id: string,
): Finding {
  const isBack = last !== undefined && last.close_reason !== 'target_changed' && closedRecently(last, now_ms)
  return {
    ...condition,
    id,
    kind,
    opened_ms: now_ms,
    unobserved_since_ms: null,
    flapping: isBack && last.close_reason === 'cleared',
    closed_ms: null,
    close_reason: null,
    muted_ms: isBack ? last.muted_ms : null,
    muted_by: isBack ? last.muted_by : null,
    acknowledged_ms: null,
    acknowledged_by: null,
    escalates: false,
    notified: false,
  }
}

const closedRecently = ({ closed_ms }: Finding, nowMs: number): boolean =>
  closed_ms !== null && nowMs - closed_ms < flappingMs

function notObserved(finding: Finding, evidence: FindingEvidence): Finding {
  if (finding.closed_ms !== null) return finding
  const { now_ms } = evidence
  if (kindOf(finding.kind).isOver(finding.facts, evidence))
    return { ...finding, closed_ms: now_ms, close_reason: 'cleared' }
  const unobserved_since_ms = finding.unobserved_since_ms ?? now_ms
  return now_ms - unobserved_since_ms < unobservedMsMax
    ? { ...finding, unobserved_since_ms }
    : { ...finding, closed_ms: now_ms, close_reason: 'unobserved' }
}

/** The times at which the monitor must be reviewed again even if no result arrives. */
export function reviewTimes(findings: readonly Finding[], evidence: FindingEvidence): number[] {
  const changes = findingKinds.flatMap((kind) => kindOf(kind).changesAt?.(evidence) ?? [])
  const regular = findings.some(({ closed_ms }) => closed_ms === null) ? [evidence.now_ms + openReviewMs] : []
  return [...changes, ...regular].filter((ms) => ms > evidence.now_ms)
}
