/**
 * The probes of an evaluation story: what each has tested, and the re-tests that follow a failure
 * (probe/schedule/retest.ts).
 */

import { afterFailedLogin, type LoginBackoff } from '../../../common/login-backoff.ts'
import type { LocationEvidence, MonitorRules } from '../../../coordinator/core/evaluation/evidence.ts'
import type { TestFact } from '../../../coordinator/core/evaluation/verdict.ts'
import type { ReportedTest } from './reported-test.ts'

export type Probe = {
  region: string
  planned: boolean
  phase: number
  tests: ReportedTest[]
  overdue: { test_id: string; started_ms: number }[]
  spool: (() => boolean)[]
  proofMs: number | null
  lastSeenMs: number
  connectedMs: number
  slot: number | null
  passedMs: number | null
  /** The probe's own re-tests: the first test that failed, and what follows until a test passes. */
  sequence: { first: string; next: 'retest' | 'open' } | null
  backoff?: LoginBackoff | undefined
}

export type Ended = Omit<TestFact, 'steps'>

export const makeProbe = (region: string, planned: boolean, phase: number, startMs: number): Probe => ({
  region,
  planned,
  phase,
  tests: [],
  overdue: [],
  spool: [],
  proofMs: null,
  lastSeenMs: startMs,
  connectedMs: startMs,
  slot: null,
  passedMs: null,
  sequence: null,
})

/** The coordinator reads even fewer. Without a limit, a story's time would grow with the square of its length. */
const testsMax = 200

/** The probe's evidence, without its failure domain, link state and other monitors. */
export const evidenceOf = (
  probe: Probe,
  assignedMs: number,
  failsWidely: boolean,
): Omit<LocationEvidence, 'domain' | 'lost' | 'joined_ms' | 'monitors_held'> => ({
  probe_id: probe.region,
  region: probe.region,
  planned: probe.planned,
  assigned_ms: assignedMs,
  tests: probe.tests
    .slice(-testsMax)
    .map((test) => test.factAfter(probe.proofMs, failsWidely))
    .sort((a, b) => b.started_ms - a.started_ms),
  overdue: probe.overdue,
  slot_started_ms: probe.slot,
  connected_ms: probe.connectedMs,
  passed_ms: probe.passedMs,
  address_since_ms: null,
})

/**
 * One re-test after a failed scheduled test, then the shorter interval until a test passes. Returns the next
 * test and its time.
 */
export function goOn(
  probe: Probe,
  test: Ended,
  passes: boolean,
  rules: MonitorRules,
): { cause: 'retest' | 'open'; atMs: number } | null {
  if (test.cause === 'retest' && test.login_skipped !== undefined)
    return { cause: 'retest', atMs: test.finished_ms + rules.open_period_s * 1000 }
  if (test.cause === 'job' || test.outcome === 'blocked' || test.outcome === 'not_run') return null
  if (passes) probe.sequence = null
  else if (probe.sequence === null && test.cause === 'slot') {
    probe.sequence = { first: test.id, next: 'retest' }
    const soonest = test.finished_ms + rules.retest_wait_s * 1000
    const confirmed = test.started_ms + rules.hard_confirm_s * 1000
    const hard = ['refused', 'bounced', 'dns', 'auth'].includes(test.outcome)
    return { cause: 'retest', atMs: hard ? Math.max(soonest, confirmed) : soonest }
  } else if (test.cause === 'retest') {
    probe.sequence = { first: test.id, next: 'open' }
    return { cause: 'open', atMs: Math.max(test.started_ms + rules.open_period_s * 1000, test.finished_ms) }
  }
  return null
}

/** Keeps the back-off after failed logins, as probe/checks/logins.ts does. */
export function noteLogin(
  probe: Probe,
  { outcome, started_ms, finished_ms }: Ended,
  rules: MonitorRules,
): void {
  const confirmAtMs = Math.max(
    started_ms + rules.hard_confirm_s * 1000,
    finished_ms + rules.retest_wait_s * 1000,
  )
  if (outcome === 'auth')
    probe.backoff = afterFailedLogin(probe.backoff, { startedMs: started_ms, confirmAtMs })
  if (outcome === 'ok' || outcome === 'slow') probe.backoff = undefined
}
