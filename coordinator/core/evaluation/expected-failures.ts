/**
 * Finds the failures that need no evaluation of their own. Nobody is alerted until the location that failed
 * first has failed its re-test. Until then, the failures of the tests that it caused at other locations
 * decide nothing. They only change what the dashboard shows, so in a backlog they wait for the confirmation's
 * next evaluation, which is at most `probeRecheckMs` away.
 */
import { isFailure } from '../../../common/outcomes.ts'
import type { TestResult } from '../../../common/wire/results.ts'
import type { Evaluation, Evidence } from './evidence.ts'

/** The probes whose requested test can fail without any consequence. */
export function expectedFailures({ state, votes }: Evaluation, { locations }: Evidence): string[] {
  const { suspicion, incident } = state
  if (suspicion === null || incident !== null) return []
  const isAwaited = votes.some(
    ({ probe_id, reason }) => probe_id === suspicion.first_probe_id && reason === 'retest_awaited',
  )
  // Another failure would have a passing location asked again, and an offline one is not waited for.
  if (!isAwaited || votes.some(({ vote }) => vote === 'pass') || locations.some(({ lost }) => lost)) return []
  return votes.flatMap(({ probe_id, reason }) =>
    reason === 'no_test_yet' && probe_id in suspicion.asked ? probe_id : [],
  )
}

/**
 * Whether a requested test has failed in the ordinary way. Failed logins and tests with a short timeout have
 * rules of their own.
 */
export const isRequestedFailure = ({
  cause,
  outcome,
  detail,
}: Pick<TestResult, 'cause' | 'outcome' | 'detail'>): boolean =>
  cause === 'job' &&
  isFailure(outcome) &&
  outcome !== 'auth' &&
  !detail.login_delay_s &&
  detail.short_timeout_s === undefined
