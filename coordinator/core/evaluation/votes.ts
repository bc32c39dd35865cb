/**
 * One vote for each location. A failure that counts stands until a pass or its age ends it, whatever newer
 * tests fail to say. Otherwise the newest test votes.
 */
import { followUpTimes } from '../../../common/follow-up.ts'
import type {
  Confirmation,
  Evidence,
  Location,
  LocationEvidence,
  Moment,
  MonitorRules,
  VoteView,
} from './evidence.ts'
import { independentCount } from './failure-domain.ts'
import { type Ballot, decide, type Quorum, quorumFails, type Tally, tally } from './quorum.ts'
import {
  currentUntilMs,
  isExtra,
  isHardFailure,
  isPass,
  staleAfterMs,
  type TestFact,
  type WeighedTest,
} from './verdict.ts'

export type CastVote = VoteView & { vantage: Location; test: WeighedTest | null }

/** One vantage is always judged by its double test. */
export const effectiveMode = (rules: Pick<MonitorRules, 'vantages' | 'mode'>): MonitorRules['mode'] =>
  rules.vantages === 1 ? 'seed' : rules.mode

export const testsSince = (location: Location, sinceMs: number): WeighedTest[] =>
  location.tests.filter((test) => test.started_ms >= sinceMs)

/** A vote counts for as long as a standing verdict, plus the time that a hard failure must last. */
const voteLastsMs = (rules: MonitorRules): number => staleAfterMs(rules) + rules.hard_confirm_s * 1000

export const isStale = (test: TestFact, rules: MonitorRules, nowMs: number): boolean =>
  nowMs > currentUntilMs(test) + voteLastsMs(rules)

/**
 * By its tests sent since `sinceMs`. `needsRetest`: whether that failure counts only after an earlier one.
 */
export function castVote(
  vantage: Location,
  sinceMs: number,
  { rules, nowMs }: Omit<Moment, 'evidence'>,
  needsRetest = (_: WeighedTest): boolean => false,
): CastVote {
  const tests = testsSince(vantage, sinceMs)
  // Failed logins may lie half an hour apart, and the skipped ones between them age nothing.
  const failed = (one: WeighedTest) =>
    one.verdict === 'fail' && (one.outcome === 'auth' || !isStale(one, rules, nowMs))
  const counts = (one: WeighedTest) =>
    failed(one) &&
    (one.followed_up ||
      !needsRetest(one) ||
      tests.some((first) => failed(first) && isRetestOf(one, first, rules)))
  // A rejection that does not count shows that another location has passed.
  const decisive = tests.find((one) => counts(one) || isPass(one.outcome) || one.reason === 'sender_blocked')
  const stands = decisive !== undefined && counts(decisive) && !isStale(decisive, rules, nowMs)
  const test = (stands ? decisive : tests[0]) ?? null
  const { probe_id, region } = vantage
  const seen = { probe_id, region, vantage, test, outcome: test?.outcome ?? null, test_id: test?.id ?? null }
  if (test === null) return { ...seen, vote: 'missing', reason: 'no_test_yet' }
  if (isStale(test, rules, nowMs)) return { ...seen, vote: 'missing', reason: 'stale' }
  if (test.verdict === 'fail' && !stands) return { ...seen, vote: 'missing', reason: 'retest_awaited' }
  return { ...seen, vote: votesByVerdict[test.verdict], reason: test.reason }
}

const votesByVerdict = {
  pass: 'pass',
  slow: 'pass',
  fail: 'fail',
  abstain: 'abstain',
  waiting: 'missing',
} as const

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

/**
 * The votes on a suspicion, of the planned vantages and their substitutes. A substitute votes in place of a
 * lost vantage only until that one is heard from again.
 *
 * In mode `seed` the location that failed first needs its re-test. So does any that has no proof of its
 * health, or that too few others could back.
 */
export function confirmationVotes(confirmation: Confirmation, moment: Moment): CastVote[] {
  const { rules, evidence } = moment
  const substitutes = new Set(Object.values(confirmation.substitutes))
  const isAlone = hasTooFewLocations(rules, evidence)
  return evidence.vantages
    .filter((location) => location.planned || substitutes.has(location.probe_id))
    .map((location) => {
      const isFirst = effectiveMode(rules) === 'seed' && location.probe_id === confirmation.first_probe_id
      return castVote(
        location,
        confirmation.since_ms,
        moment,
        (test) => isFirst || isAlone || !!test.proof_waived,
      )
    })
    .filter((vote) => !isAbsent(vote) || confirmation.substitutes[vote.probe_id] === undefined)
}

/** The vantages that hold an assignment of the monitor, without substitutes. */
export const plannedOf = <T>({ vantages }: Evidence<T>): LocationEvidence<T>[] =>
  vantages.filter(({ planned }) => planned)

/** The votes of the planned vantages by what they have sent since then. A single failure will do. */
export const votesSince = (sinceMs: number, moment: Moment): CastVote[] =>
  plannedOf(moment.evidence).map((location) => castVote(location, sinceMs, moment))

/** Fewer independent locations hold the monitor than its quorum needs. */
export const hasTooFewLocations = (rules: MonitorRules, evidence: Evidence): boolean =>
  independentCount(plannedOf(evidence)) < rules.quorum

/** The failures that a vantage's newest tests end with, newest first, and the pass before them if known. */
export function failingRun({ tests }: Location): { failures: TestFact[]; passBefore: TestFact | null } {
  const passBefore = tests.find(({ outcome }) => isPass(outcome)) ?? null
  const since = passBefore === null ? tests : tests.slice(0, tests.indexOf(passBefore))
  return { failures: since.filter(({ verdict }) => verdict !== 'abstain'), passBefore }
}

/** The first failure of a vantage that has begun to fail since then; null: it passes, or failed before. */
export function beganToFail(location: Location, sinceMs: number): TestFact | null {
  const { failures, passBefore } = failingRun(location)
  const first = failures.at(-1)
  return first !== undefined && passBefore !== null && first.started_ms >= sinceMs ? first : null
}

/** The vote is out, and its vantage is not there to give it. */
export const isAbsent = ({ vote, vantage }: CastVote): boolean => vote === 'missing' && vantage.lost

/**
 * Whether the probe goes on testing by itself. After a failing slot it tests again, and then in the faster
 * rhythm until one of its own mails passes (probe/schedule/retest.ts); tests that were asked for do not
 * change that. A test of that rhythm that was under way when the mail passed may still be lost: nothing
 * follows it.
 */
export function testsItself(location: Location): boolean {
  const { failures, passBefore } = failingRun(location)
  // To the probe a refusal by policy is no failure: no test follows it.
  if (failures.find((test) => !isExtra(test))?.outcome === 'blocked') return false
  if (failures.some(({ cause }) => cause === 'slot' || cause === 'retest')) return true
  return failures.some(({ cause }) => cause === 'open') && (passBefore === null || isExtra(passBefore))
}

/** The vantage saw mail fail, even if its vote does not count because a proof or a re-test is missing. */
export const sawFailure = ({ reason }: Pick<VoteView, 'reason'>): boolean =>
  ['failed', 'probe_unproven', 'awaiting_proof', 'retest_awaited'].includes(reason)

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
  if (!quickFailures.has(outcome)) return 0
  const retestS = effectiveMode(rules) === 'seed' ? rules.retest_wait_s : 0
  return Math.max(retestS, followUpTimes(rules)?.sendS ?? 0) * 1000
}

/** The test was still failing long enough after the first failing one was sent, or waited for its timeout. */
export const hasLasted = (test: TestFact, sinceMs: number, rules: MonitorRules): boolean =>
  test.followed_up || waitedOut(test, rules) || failedUntilMs(test) >= sinceMs + holdMs(test, rules)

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

export const isRejection = ({ outcome, vote }: CastVote): boolean => outcome === 'blocked' && vote === 'fail'

const restsOnRejections = (votes: readonly CastVote[], quorum: number): boolean =>
  votes.some(isRejection) && !quorumFails(tallyVotes(votes.filter((vote) => !isRejection(vote))), quorum)

/** The votes that must have lasted: the rejections, where there is no quorum without them. */
export const decisiveVotes = (votes: readonly CastVote[], quorum: number): readonly CastVote[] =>
  restsOnRejections(votes, quorum) ? votes.filter(isRejection) : votes

/** A quorum of rejections needs more: nobody passes, nobody has still to answer, and two probes saw it. */
export const rejectionsFallShort = (votes: readonly CastVote[], quorum: number): boolean =>
  restsOnRejections(votes, quorum) &&
  (votes.some(({ vote, vantage }) => vote === 'pass' || (vote === 'missing' && !vantage.lost)) ||
    votes.filter(sawFailure).length < 2)

export const viewOf = ({ vantage: _, test: __, ...view }: CastVote): VoteView => view
