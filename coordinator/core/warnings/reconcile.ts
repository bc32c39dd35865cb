/** Opens, updates and closes the warnings of one monitor according to its evidence. */
import { dayMs, hourMs } from '../../../common/durations.ts'
import type { Condition, WarningEvidence } from './kind.ts'
import { kindOf, type WarningKind, warningKinds } from './kinds.ts'
import type { Warning } from './warning.ts'

/** A condition that returns within this time is flapping. It must then stay away this long to be over. */
export const flappingMs = 6 * hourMs
/** For example, the server that presented a certificate was taken out of service. */
const unobservedMsMax = 7 * dayMs
/** Open warnings are reviewed this often even without results, which also picks up changed policies. */
const openReviewMs = hourMs

/** `known`: the open and the recently closed warnings, oldest first. Returns them and any new ones. */
export function reconcile(
  known: readonly Warning[],
  evidence: WarningEvidence,
  newId: () => string,
): Warning[] {
  const observed = warningKinds.flatMap((kind) =>
    kindOf(kind)
      .observe(evidence)
      .map((condition) => {
        const last = known.findLast((warning) => warning.kind === kind && warning.key === condition.key)
        return continued(last, condition, evidence.now_ms) ?? opened(kind, condition, last, evidence, newId())
      }),
  )
  // A probe's report could name one condition twice.
  const distinct = [...new Map(observed.map((one) => [`${one.kind} ${one.key}`, one])).values()]
  const others = known.filter(({ id }) => !distinct.some((warning) => warning.id === id))
  return [...others.map((warning) => notObserved(warning, evidence)), ...distinct]
}

/** Null if the condition needs a new warning. */
function continued(last: Warning | undefined, condition: Condition<object>, nowMs: number): Warning | null {
  if (last === undefined) return null
  const current = { ...last, ...condition, unobserved_since_ms: null }
  if (last.closed_ms === null) return { ...current, since_ms: last.since_ms }
  const reopens = last.flapping && last.close_reason === 'cleared' && closedRecently(last, nowMs)
  return reopens ? { ...current, closed_ms: null, close_reason: null } : null
}

function opened(
  kind: WarningKind,
  condition: Condition<object>,
  last: Warning | undefined,
  { now_ms }: WarningEvidence,
  id: string,
): Warning {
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

const closedRecently = ({ closed_ms }: Warning, nowMs: number): boolean =>
  closed_ms !== null && nowMs - closed_ms < flappingMs

function notObserved(warning: Warning, evidence: WarningEvidence): Warning {
  if (warning.closed_ms !== null) return warning
  const { now_ms } = evidence
  if (kindOf(warning.kind).isOver(warning.facts, evidence))
    return { ...warning, closed_ms: now_ms, close_reason: 'cleared' }
  const unobserved_since_ms = warning.unobserved_since_ms ?? now_ms
  return now_ms - unobserved_since_ms < unobservedMsMax
    ? { ...warning, unobserved_since_ms }
    : { ...warning, closed_ms: now_ms, close_reason: 'unobserved' }
}

/** The times at which the monitor must be reviewed again even if no result arrives. */
export function reviewTimes(warnings: readonly Warning[], evidence: WarningEvidence): number[] {
  const changes = warningKinds.flatMap((kind) => kindOf(kind).changesAt?.(evidence) ?? [])
  const regular = warnings.some(({ closed_ms }) => closed_ms === null) ? [evidence.now_ms + openReviewMs] : []
  return [...changes, ...regular].filter((ms) => ms > evidence.now_ms)
}
