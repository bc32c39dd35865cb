/**
 * Handles tests that skipped their login. Only a login that was really attempted votes.
 *
 * - `backoff`: the location's last login failed, and it is avoiding a lockout (common/login-backoff.ts). The
 *   test is ignored, and the previous real test stays current.
 * - `delay`: the server allows one login per period, and another location has used it. This counts as a pass
 *   while some location logs in, and as a failure otherwise.
 */
import { isFailure } from '../../../common/outcomes.ts'
import { undetectedSkewMs } from '../fleet/probe-clock.ts'
import type { Evaluation, EvaluationEffect, Evidence, LoginRetry, MonitorRules } from './evidence.ts'
import { isPass, staleAfterMs, type TestFact } from './verdict.ts'

/** For a server that does not state its delay. The value is the example in RFC 2449 §6.5. */
const loginDelaySDefault = 900

export function withoutSkippedLogins(rules: MonitorRules, evidence: Evidence): Evidence {
  const passes = evidence.locations.flatMap(({ passed_ms, tests }) => [
    passed_ms ?? 0,
    tests.find(({ outcome }) => isPass(outcome))?.started_ms ?? 0,
  ])
  const loggedInMs = Math.max(0, ...passes)
  const locations = evidence.locations.map((location) => {
    const hasSkipped = location.tests[0]?.login_skipped === 'backoff'
    // A scheduled test that was skipped will produce no vote, so do not wait for it.
    const isSlotOver = hasSkipped && (location.tests[0]?.finished_ms ?? 0) >= (location.slot_started_ms ?? 0)
    return {
      ...location,
      tests: withoutBackoff(location.tests).map((test) => withDelayEvaluated(test, loggedInMs, rules)),
      slot_started_ms: isSlotOver ? null : location.slot_started_ms,
    }
  })
  return { ...evidence, locations }
}

function withoutBackoff(all: readonly TestFact[]): TestFact[] {
  const [newest, ...older] = all.filter(({ login_skipped }) => login_skipped !== 'backoff')
  if (newest === undefined || all[0] === undefined) return []
  return [newest === all[0] ? newest : { ...newest, skipped_until_ms: all[0].finished_ms }, ...older]
}

function withDelayEvaluated(test: TestFact, loggedInMs: number, rules: MonitorRules): TestFact {
  const delayEndsMs = loggedInMs + (test.login_delay_s ?? loginDelaySDefault) * 1000
  if (test.login_skipped === 'delay')
    return { ...test, outcome: test.started_ms <= delayEndsMs + staleAfterMs(rules) ? 'ok' : 'deferred' }
  // The server gave no reason for the failure, but the login was within its delay.
  const isEarly = isFailure(test.outcome) && Boolean(test.login_delay_s) && test.started_ms <= delayEndsMs
  return isEarly ? { ...test, outcome: 'ok', login_skipped: 'delay' } : test
}

/**
 * Lets locations retry a failed login when that is useful: at once after another location has logged in, and
 * when they are asked to confirm a failure before an incident is open.
 */
export function withLoginRetries(evaluation: Evaluation, { locations }: Evidence, nowMs: number): Evaluation {
  const { login_retries: before = {}, ...state } = evaluation.state
  const failed = locations.flatMap(({ probe_id, planned, lost, tests: [test] }) =>
    planned && test?.outcome === 'auth' ? [{ probe_id, lost, test }] : [],
  )
  const loggedInSince = ({ started_ms }: TestFact) =>
    locations.some(({ tests: [newest] }) => newest && isLogin(newest) && newest.started_ms > started_ms)
  const cleared = failed.filter(({ lost, test }) => !lost && loggedInSince(test))
  const due = cleared.filter(({ probe_id, test }) => isAfterRetry(test, before[probe_id]))
  const isAsked = (probeId: string) =>
    evaluation.effects.some((effect) => effect.kind === 'ask' && effect.probe_id === probeId)
  const asks = due.flatMap(({ probe_id }): EvaluationEffect[] =>
    isAsked(probe_id) ? [] : [{ kind: 'ask', probe_id, cause: 'open' }],
  )
  const effects = [...evaluation.effects, ...asks].map((effect): EvaluationEffect => {
    if (effect.kind !== 'ask') return effect
    const mayRetry = effect.cause === 'confirm' && state.incident === null ? failed : cleared
    return mayRetry.some(({ probe_id }) => probe_id === effect.probe_id)
      ? { ...effect, retry_login: true }
      : effect
  })
  const retries = failed.flatMap((location) => {
    const retry = due.includes(location)
      ? { test_id: location.test.id, asked_ms: nowMs }
      : before[location.probe_id]
    return retry === undefined ? [] : [[location.probe_id, retry] as const]
  })
  const login_retries = Object.fromEntries(retries)
  return { ...evaluation, effects, state: retries.length === 0 ? state : { ...state, login_retries } }
}

/** Tests that were already running when the last retry was requested must not each cause another retry. */
const isAfterRetry = (test: TestFact, retry: LoginRetry | undefined): boolean =>
  retry === undefined || (test.id !== retry.test_id && test.started_ms >= retry.asked_ms - undetectedSkewMs)

const isLogin = ({ outcome, login_skipped }: TestFact): boolean => isPass(outcome) && !login_skipped
