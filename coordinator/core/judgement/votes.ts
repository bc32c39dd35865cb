/** Who votes, and how: one vote a vantage, by its latest test of those that were sent late enough. */
import type { Evidence, Moment, MonitorRules, Suspicion, VantageEvidence, VoteView } from './evidence.ts'
import { witnesses } from './failure-domain.ts'
import { type Ballot, decide, type Quorum, type Tally, tally } from './quorum.ts'
import { currentUntilMs, isHardFailure, isProven, staleAfterMs, type TestFact, verdictOf } from './verdict.ts'

export type CastVote = VoteView & { vantage: VantageEvidence; test: TestFact | null }

/** One vantage is always judged by its double test. */
export const effectiveMode = (rules: Pick<MonitorRules, 'vantages' | 'mode'>): MonitorRules['mode'] =>
  rules.vantages === 1 ? 'seed' : rules.mode

export const testsSince = (vantage: VantageEvidence, sinceMs: number): TestFact[] =>
  vantage.tests.filter((test) => test.started_ms >= sinceMs)

/** A vote counts for as long as a standing verdict, plus the time that a hard failure must last. */
const voteLastsMs = (rules: MonitorRules): number => staleAfterMs(rules) + rules.hard_confirm_s * 1000

export const isStale = (test: TestFact, rules: MonitorRules, nowMs: number): boolean =>
  nowMs > currentUntilMs(test) + voteLastsMs(rules)

/**
 * The vote of one vantage by its latest test sent since `sinceMs`. `suspected`: the failure that counts only
 * with its re-test; null: a single failure will do.
 */
export function castVote(
  vantage: VantageEvidence,
  sinceMs: number,
  suspected: TestFact | null,
  rules: MonitorRules,
  nowMs: number,
): CastVote {
  const [latest] = testsSince(vantage, sinceMs)
  const base = { probe_id: vantage.probe_id, region: vantage.region, vantage }
  if (latest === undefined)
    return { ...base, vote: 'missing', reason: 'no_test_yet', outcome: null, test_id: null, test: null }
  const seen = { ...base, outcome: latest.outcome, test_id: latest.id, test: latest }
  if (isStale(latest, rules, nowMs)) return { ...seen, vote: 'missing', reason: 'stale' }
  const { verdict, reason } = verdictOf(latest, vantage, nowMs)
  if (verdict === 'pass' || verdict === 'slow') return { ...seen, vote: 'pass', reason }
  if (verdict === 'fail') {
    const confirmed = suspected === null || isSecondWord(latest, vantage, sinceMs, rules, nowMs)
    return confirmed
      ? { ...seen, vote: 'fail', reason }
      : { ...seen, vote: 'missing', reason: 'retest_awaited' }
  }
  return { ...seen, vote: verdict === 'waiting' ? 'missing' : 'abstain', reason }
}

/** Two readings of a wall clock may differ by this much, because small steps keep it right. */
const roundingMs = 1000

/**
 * Whether the test is a new observation after the earlier one: it began `retest_wait_s` after that had ended,
 * or only a failure brings such a test about. A slot or a "Test now" that came sooner adds nothing.
 */
export const isRetestOf = (test: TestFact, earlier: TestFact, rules: MonitorRules): boolean =>
  earlier.started_ms < test.started_ms &&
  (test.cause === 'retest' ||
    test.cause === 'open' ||
    test.started_ms >= earlier.finished_ms + Math.max(0, rules.retest_wait_s * 1000 - roundingMs))

/** Whether the test confirms an earlier failure that counts too. */
const isSecondWord = (
  test: TestFact,
  vantage: VantageEvidence,
  sinceMs: number,
  rules: MonitorRules,
  nowMs: number,
): boolean =>
  testsSince(vantage, sinceMs).some(
    (earlier) =>
      isRetestOf(test, earlier, rules) &&
      // Failed logins may lie half an hour apart, and the skipped ones between them age nothing.
      (earlier.outcome === 'auth' || !isStale(earlier, rules, nowMs)) &&
      verdictOf(earlier, vantage, nowMs).verdict === 'fail',
  )

/**
 * The votes on a suspicion, of the planned vantages and their substitutes. A substitute votes in place of a
 * lost vantage only until that one is heard from again.
 */
export function suspicionVotes(suspicion: Suspicion, { rules, evidence, nowMs }: Moment): CastVote[] {
  const substitutes = new Set(Object.values(suspicion.substitutes))
  return evidence.vantages
    .filter((vantage) => vantage.planned || substitutes.has(vantage.probe_id))
    .map((vantage) =>
      castVote(vantage, suspicion.since_ms, suspectedTest(vantage, suspicion, rules, evidence), rules, nowMs),
    )
    .filter((vote) => !isAbsent(vote) || suspicion.substitutes[vote.probe_id] === undefined)
}

/** The vantages that hold an assignment of the monitor, without substitutes. */
export const plannedOf = ({ vantages }: Pick<Evidence, 'vantages'>): VantageEvidence[] =>
  vantages.filter(({ planned }) => planned)

/** The votes of the planned vantages by what they have sent since then. A single failure will do. */
export const votesSince = (sinceMs: number, { rules, evidence, nowMs }: Moment): CastVote[] =>
  plannedOf(evidence).map((vantage) => castVote(vantage, sinceMs, null, rules, nowMs))

/** Fewer independent locations hold the monitor than its quorum needs. */
export const hasTooFewLocations = (rules: MonitorRules, evidence: Evidence): boolean =>
  new Set(witnesses(plannedOf(evidence).map(({ domain }) => domain))).size < rules.quorum

/**
 * In mode `seed` the suspecting vantage needs its re-test; in the others a single failure will do. A location
 * always needs one where it has no proof of its health, or where too few others could back it.
 */
function suspectedTest(
  vantage: VantageEvidence,
  suspicion: Suspicion,
  rules: MonitorRules,
  evidence: Evidence,
): TestFact | null {
  const [latest] = vantage.tests
  if ((latest?.proof_waived && !isProven(latest)) || hasTooFewLocations(rules, evidence))
    return latest ?? null
  if (effectiveMode(rules) !== 'seed' || vantage.probe_id !== suspicion.first_probe_id) return null
  return vantage.tests.find((test) => test.id === suspicion.first_test_id) ?? null
}

/** The failures that a vantage's newest tests end with, newest first, and the pass before them if known. */
export function failingRun(
  vantage: VantageEvidence,
  nowMs: number,
): { failures: TestFact[]; passBefore: TestFact | null } {
  const failures: TestFact[] = []
  for (const test of vantage.tests) {
    const { verdict } = verdictOf(test, vantage, nowMs)
    if (verdict === 'pass' || verdict === 'slow') return { failures, passBefore: test }
    if (verdict !== 'abstain') failures.push(test)
  }
  return { failures, passBefore: null }
}

/** The first failure of a vantage that has begun to fail since then; null: it passes, or failed before. */
export function beganToFail(vantage: VantageEvidence, sinceMs: number, nowMs: number): TestFact | null {
  const { failures, passBefore } = failingRun(vantage, nowMs)
  const first = failures.at(-1)
  return first !== undefined && passBefore !== null && first.started_ms >= sinceMs ? first : null
}

/** The vote is out, and its vantage is not there to give it. */
export const isAbsent = ({ vote, vantage }: CastVote): boolean => vote === 'missing' && vantage.lost

/**
 * Whether the probe goes on testing by itself. After a failing slot it tests again, and then in the faster
 * rhythm until one of its own mails passes (probe/trips/retest.ts); tests that were asked for do not change
 * that. A test of that rhythm that was under way when the mail passed may still be lost: nothing follows it.
 */
export function testsItself(vantage: VantageEvidence, nowMs: number): boolean {
  const { failures, passBefore } = failingRun(vantage, nowMs)
  // To the probe a refusal by policy is no failure: no test follows it.
  if (failures.find(({ cause }) => cause !== 'job')?.outcome === 'blocked') return false
  if (failures.some(({ cause }) => cause === 'slot' || cause === 'retest')) return true
  return failures.some(({ cause }) => cause === 'open') && (passBefore === null || passBefore.cause === 'job')
}

/** The vantage saw mail fail, even if its vote does not count because a proof or a re-test is missing. */
export const sawFailure = ({ vote, reason }: Pick<VoteView, 'vote' | 'reason'>): boolean =>
  vote === 'fail' || ['failed', 'probe_unproven', 'awaiting_proof', 'retest_awaited'].includes(reason)

export const tallyVotes = (votes: readonly CastVote[]): Tally =>
  tally(votes.map((vote): Ballot => ({ domain: vote.vantage.domain, vote: vote.vote })))

/**
 * The decision at the deadline, when lost vantages are no longer waited for. The others decide if they make a
 * quorum, and if nothing fails or the lost ones could not turn the result into `down`. Otherwise the question
 * stays open.
 */
export function decideWithoutAbsent(votes: readonly CastVote[], quorum: number): Quorum {
  const present = votes.filter((vote) => !isAbsent(vote))
  const { failing, passing } = tallyVotes(present)
  if (failing + passing < quorum) return 'open'
  const atWorst = tallyVotes(votes.map((vote) => (isAbsent(vote) ? { ...vote, vote: 'fail' } : vote)))
  if (failing > 0 && decide(atWorst, quorum) === 'down') return 'open'
  return decide(tallyVotes(present), quorum)
}

/** A service check ends with these at once, where a test message would be retried until its timeout. */
const quickFailures: ReadonlySet<TestFact['outcome']> = new Set(['unreachable', 'deferred', 'over_limit'])

/**
 * How long a failure that is reported at once must last before it counts. Otherwise the confirmations of the
 * first seconds would outvote a re-test that passes.
 */
export function holdMs({ outcome }: TestFact, rules: MonitorRules): number {
  if (isHardFailure(outcome)) return rules.hard_confirm_s * 1000
  return quickFailures.has(outcome) && effectiveMode(rules) === 'seed' ? rules.retest_wait_s * 1000 : 0
}

/** The test was still failing long enough after the first failing one was sent, or waited for its timeout. */
export const hasLasted = (test: TestFact, sinceMs: number, rules: MonitorRules): boolean =>
  waitedOut(test, rules) || failedUntilMs(test) >= sinceMs + holdMs(test, rules)

export const hardFailureLasted = (
  votes: readonly CastVote[],
  sinceMs: number,
  rules: MonitorRules,
): boolean =>
  votes.some(({ vote, test }) => vote === 'fail' && test !== null && hasLasted(test, sinceMs, rules))

/** A lookup or a TLS handshake that hangs is tried until the timeout, and has lasted then. */
const waitedOut = ({ outcome, started_ms, finished_ms }: TestFact, rules: MonitorRules): boolean =>
  outcome !== 'bounced' && finished_ms - started_ms >= rules.timeout_s * 1000 - roundingMs

/**
 * A test that cannot hand over its mail tries until it ends. A bounce tells only of when the mail was sent.
 */
const failedUntilMs = ({ outcome, started_ms, finished_ms }: TestFact): number =>
  outcome === 'bounced' ? started_ms : finished_ms

export const viewOf = ({ vantage: _, test: __, ...view }: CastVote): VoteView => view
