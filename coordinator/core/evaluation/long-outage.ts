/** Keeps a long outage cheap: which results cannot change the evaluation of an open incident. */
import { isFailure } from '../../../common/outcomes.ts'
import type { TestResult } from '../../../common/wire/results.ts'
import { applyVerdicts } from './counting.ts'
import type { Evidence, MonitorRules, MonitorState } from './evidence.ts'
import { withoutSkippedLogins } from './logins.ts'
import { currentUntilMs } from './verdict.ts'
import { retestsOnItsOwn, voteLastsMs, votesSince } from './votes.ts'

/**
 * Until when an evaluated monitor is certain to stay down with nothing to do, as long as its results only
 * repeat the failure. Null unless every location votes `fail` and keeps testing on its own. Such a vote
 * stands until a test passes or the vote becomes stale.
 */
export function steadilyDownUntilMs(
  state: MonitorState,
  rules: MonitorRules,
  evidence: Evidence,
  nowMs: number,
): number | null {
  const { incident, late, blocked } = state
  if (incident?.kind !== 'down' || late !== null || Object.keys(blocked).length > 0) return null
  const moment = applyVerdicts(state, rules, withoutSkippedLogins(rules, evidence), nowMs)
  const staleMs = votesSince(incident.opened_ms, moment).map(({ vote, test, location }) =>
    vote === 'fail' && test !== null && retestsOnItsOwn(location)
      ? currentUntilMs(test) + voteLastsMs(rules)
      : nowMs,
  )
  return staleMs.length > 0 && Math.min(...staleMs) > nowMs ? Math.min(...staleMs) : null
}

/**
 * Whether a result only repeats the failure. During a server's login delay, a failure may count as a pass
 * (logins.ts).
 */
export const repeatsFailure = ({ outcome, detail }: Pick<TestResult, 'outcome' | 'detail'>): boolean =>
  isFailure(outcome) ? !detail.login_delay_s : outcome === 'not_run' && detail.login_skipped === 'backoff'
