/** Opens, updates and closes the warnings of one monitor or one reporter according to its evidence. */
import { dayMs, hourMs } from '../../../common/durations.ts'
import type { ServerEvidence } from '../reporters/evidence.ts'
import type { Condition, Kind, WarningEvidence } from './kind.ts'
import { type AnyWarningKind, kindOf, serverKindOf, serverWarningKinds, warningKinds } from './kinds.ts'
import type { AnyWarning, Warning } from './warning.ts'

/** A condition that returns within this time is flapping. It must then stay away this long to be over. */
export const flappingMs = 6 * hourMs
/** For example, the server that presented a certificate was taken out of service. */
const unobservedMsMax = 7 * dayMs
/** Open warnings are reviewed this often even without results, which also picks up changed policies. */
const openReviewMs = hourMs

/** `known`: the open and the recently closed warnings, oldest first. Returns them and any new ones. */
export const reconcile = reconciler(warningKinds, kindOf)
export const reconcileServer = reconciler(serverWarningKinds, serverKindOf)

function reconciler<Name extends AnyWarningKind, Evidence extends WarningEvidence | ServerEvidence>(
  names: readonly Name[],
  rulesOf: (name: Name) => Kind<object, Evidence>,
) {
  return (known: readonly Warning<Name>[], evidence: Evidence, newId: () => string): Warning<Name>[] => {
    const { now_ms } = evidence
    const openFacts = (name: Name) =>
      known.flatMap(({ kind, closed_ms, facts }) => (kind === name && closed_ms === null ? [facts] : []))
    const observed = names.flatMap((kind) =>
      rulesOf(kind)
        .observe(evidence, openFacts(kind))
        .map((condition) => {
          const last = known.findLast((warning) => warning.kind === kind && warning.key === condition.key)
          return continued(last, condition, now_ms) ?? opened(kind, condition, last, now_ms, newId())
        }),
    )
    // A probe's report could name one condition twice.
    const distinct = [...new Map(observed.map((one) => [`${one.kind} ${one.key}`, one])).values()]
    const others = known.filter(({ id }) => !distinct.some((warning) => warning.id === id))
    const isOver = ({ kind, facts }: Warning<Name>) => rulesOf(kind).isOver(facts, evidence)
    return [...others.map((warning) => notObserved(warning, isOver, now_ms)), ...distinct]
  }
}

/** Null if the condition needs a new warning. */
function continued<W extends AnyWarning>(
  last: W | undefined,
  condition: Condition<object>,
  nowMs: number,
): W | null {
  if (last === undefined) return null
  const current = { ...last, ...condition, unobserved_since_ms: null }
  if (last.closed_ms === null) return { ...current, since_ms: last.since_ms }
  const reopens = last.flapping && last.close_reason === 'cleared' && closedRecently(last, nowMs)
  if (!reopens) return null
  return { ...current, closed_ms: null, close_reason: null, acknowledged_ms: null, acknowledged_by: null }
}

function opened<Name extends AnyWarningKind>(
  kind: Name,
  condition: Condition<object>,
  last: AnyWarning | undefined,
  now_ms: number,
  id: string,
): Warning<Name> {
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

const closedRecently = ({ closed_ms }: AnyWarning, nowMs: number): boolean =>
  closed_ms !== null && nowMs - closed_ms < flappingMs

function notObserved<W extends AnyWarning>(warning: W, isOver: (warning: W) => boolean, now_ms: number): W {
  if (warning.closed_ms !== null) return warning
  if (isOver(warning)) return { ...warning, closed_ms: now_ms, close_reason: 'cleared' }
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
