/**
 * Follows the locations that fail while the monitor is not down. The status cannot show how long that has
 * lasted: with a failure that lacks its self-check, it alternates between `up` and `suspected`.
 */

import { hourMs } from '../../../common/durations.ts'
import { applyVerdicts } from '../evaluation/counting.ts'
import { isPaused } from '../evaluation/evaluate.ts'
import type { Evidence, Moment, MonitorRules, MonitorState, VotingLocation } from '../evaluation/evidence.ts'
import { regionsOf } from '../evaluation/failure-domain.ts'
import { withoutSkippedLogins } from '../evaluation/logins.ts'
import { isOffline } from '../evaluation/presence.ts'
import { pointsToProbe } from '../evaluation/self-checks/rule.ts'
import { isPass } from '../evaluation/verdict.ts'
import { assignedLocations, isStale, sawFailure } from '../evaluation/votes.ts'

/** `is_proven`: its probe has passed the self-check. Otherwise nothing speaks for or against the probe. */
export type FailingLocation = { probe_id: string; is_proven: boolean }

export type FailingLocations = {
  /** Since then, some location has always been failing. */
  since_ms: number
  /** Those that fail now. Empty until that has lasted long enough for a warning. */
  lasting: FailingLocation[]
  /** Of all that fail now, for lists. */
  regions: string[]
}

const warnAfterMs = hourMs

const passes = ({ tests: [newest] }: Evidence['locations'][number]): boolean =>
  newest !== undefined && isPass(newest.outcome)

/** `state` is the result of evaluating `evidence`. */
export function followFailingLocations(
  before: FailingLocations | null,
  state: MonitorState,
  rules: MonitorRules,
  evidence: Evidence,
  nowMs: number,
): FailingLocations | null {
  if (!state.watched || isPaused(state) || state.decision === 'down') return null
  if (assignedLocations(evidence).every(passes)) return null
  const moment = applyVerdicts(state, rules, withoutSkippedLogins(rules, evidence), nowMs)
  const locations = assignedLocations(moment.evidence).filter((location) => !isOffline(location, moment))
  const failing = locations.flatMap((location) => failureOf(location, moment) ?? [])
  if (failing.length === 0) return null
  const regions = regionsOf(locations.filter((one) => failureOf(one, moment)))
  // While no location passes, this may be the start of an outage.
  if (!locations.some(passes)) return before && { ...before, regions }
  const startMs = before?.since_ms ?? (state.decision === 'partial' ? state.decision_since_ms : nowMs)
  const since_ms = Math.min(startMs, nowMs)
  return { since_ms, regions, lasting: nowMs - since_ms >= warnAfterMs ? failing : [] }
}

/** Null if the location passes, or if something points to its probe. */
function failureOf({ probe_id, tests }: VotingLocation, { rules, nowMs }: Moment): FailingLocation | null {
  const ran = tests.filter(({ outcome }) => outcome !== 'not_run')
  const [newest] = ran
  if (newest === undefined || isStale(newest, rules, nowMs)) return null
  // The newest failure often still awaits its self-check.
  const test = ran.find(({ verdict }) => verdict !== 'waiting') ?? newest
  if (test.verdict === 'fail') return { probe_id, is_proven: true }
  return sawFailure(test) && !pointsToProbe(test.steps) ? { probe_id, is_proven: false } : null
}
