/**
 * Tests that did not log in. Only a login that was really tried votes.
 *
 * - `backoff`: the location's last login failed, and it protects the account (common/login-backoff.ts). Such
 *   a test is left out, and the real one before it stays current.
 * - `delay`: the server allows only one login within a time, and another location has had it. That is a pass
 *   while some location does log in, and a failure otherwise.
 */
import { isFailure } from '../../../common/wire/results.ts'
import { unnoticedMs } from '../fleet/probe-clock.ts'
import type { Effect, Evaluation, Evidence, LoginRetry, MonitorRules } from './evidence.ts'
import { isPass, staleAfterMs, type TestFact } from './verdict.ts'

/** For a server that does not say how long its delay is; the example of RFC 2449 §6.5. */
const loginDelaySDefault = 900

export function withoutSkippedLogins(rules: MonitorRules, evidence: Evidence): Evidence {
  const passes = evidence.vantages.flatMap(({ passed_ms, tests }) => [
    passed_ms ?? 0,
    tests.find(({ outcome }) => isPass(outcome))?.started_ms ?? 0,
  ])
  const loggedInMs = Math.max(0, ...passes)
  const vantages = evidence.vantages.map((location) => {
    const hasSkipped = location.tests[0]?.login_skipped === 'backoff'
    // A slot that was skipped will not answer, and must not be waited for.
    const isSlotOver = hasSkipped && (location.tests[0]?.finished_ms ?? 0) >= (location.slot_started_ms ?? 0)
    return {
      ...location,
      tests: withoutBackoff(location.tests).map((test) => withDelayEvaluated(test, loggedInMs, rules)),
      slot_started_ms: isSlotOver ? null : location.slot_started_ms,
    }
  })
  return { ...evidence, vantages }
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
  // The server gave no reason, and the login came within its delay.
  const isEarly = isFailure(test.outcome) && Boolean(test.login_delay_s) && test.started_ms <= delayEndsMs
  return isEarly ? { ...test, outcome: 'ok', login_skipped: 'delay' } : test
}

/**
 * Lets the locations whose last login failed try again where that is of use: at once when another location
 * has logged in since, and when a confirmation is asked of them before an incident is open.
 */
export function withLoginRetries(evaluation: Evaluation, { vantages }: Evidence, nowMs: number): Evaluation {
  const { login_retries: before = {}, ...state } = evaluation.state
  const failed = vantages.flatMap(({ probe_id, planned, lost, tests: [test] }) =>
    planned && test?.outcome === 'auth' ? [{ probe_id, lost, test }] : [],
  )
  const loggedInSince = ({ started_ms }: TestFact) =>
    vantages.some(({ tests: [newest] }) => newest && isLogin(newest) && newest.started_ms > started_ms)
  const cleared = failed.filter(({ lost, test }) => !lost && loggedInSince(test))
  const due = cleared.filter(({ probe_id, test }) => isAfterRetry(test, before[probe_id]))
  const isAsked = (probeId: string) =>
    evaluation.effects.some((effect) => effect.kind === 'ask' && effect.probe_id === probeId)
  const asks = due.flatMap(({ probe_id }): Effect[] =>
    isAsked(probe_id) ? [] : [{ kind: 'ask', probe_id, cause: 'open' }],
  )
  const effects = [...evaluation.effects, ...asks].map((effect): Effect => {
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

/** Tests that were already running when the last retry was requested must not cause one more each. */
const isAfterRetry = (test: TestFact, retry: LoginRetry | undefined): boolean =>
  retry === undefined || (test.id !== retry.test_id && test.started_ms >= retry.asked_ms - unnoticedMs)

const isLogin = ({ outcome, login_skipped }: TestFact): boolean => isPass(outcome) && !login_skipped
