/**
 * Gives each location its one vote. A failure that counts remains its vote until a test passes or the failure
 * becomes stale, even if newer tests are inconclusive. Otherwise the newest test is the vote.
 */
import type {
  Confirmation,
  Evidence,
  LocationEvidence,
  Moment,
  MonitorRules,
  VoteView,
  VotingLocation,
} from './evidence.ts'
import { independentCount } from './failure-domain.ts'
import { abstains, isOffline, isStillTesting } from './presence.ts'
import {
  type Ballot,
  decideQuorum,
  type QuorumDecision,
  quorumFails,
  tallyBallots,
  type VoteTally,
} from './quorum.ts'
import {
  currentUntilMs,
  isPass,
  isUnscheduledTest,
  staleAfterMs,
  type TestFact,
  type TestWithVerdict,
} from './verdict.ts'

/** A location's vote, with the test that it rests on. */
export type CastVote = VoteView & { location: VotingLocation; test: TestWithVerdict | null }

/** A monitor with one location always uses Retry first (`seed`). */
export const effectiveMode = (rules: Pick<MonitorRules, 'vantages' | 'mode'>): MonitorRules['mode'] =>
  rules.vantages === 1 ? 'seed' : rules.mode

export const testsSince = (location: VotingLocation, sinceMs: number): TestWithVerdict[] =>
  location.tests.filter((test) => test.started_ms >= sinceMs)

/** A vote lasts as long as a verdict, plus the time that a hard failure must last. */
export const voteLastsMs = (rules: MonitorRules): number => staleAfterMs(rules) + rules.hard_confirm_s * 1000

export const isStale = (test: TestFact, rules: MonitorRules, nowMs: number): boolean =>
  nowMs > currentUntilMs(test) + voteLastsMs(rules)

/** Votes by the tests started since `sinceMs`. `needsRetest`: whether a failure counts only if repeated. */
export function castVote(
  location: VotingLocation,
  sinceMs: number,
  { rules, nowMs }: Omit<Moment, 'evidence'>,
  needsRetest = (_: TestWithVerdict): boolean => false,
): CastVote {
  const tests = testsSince(location, sinceMs)
  // Failed logins can be half an hour apart because of the back-off, so they do not become stale here.
  const failed = (one: TestWithVerdict) =>
    one.verdict === 'fail' && (one.outcome === 'auth' || !isStale(one, rules, nowMs))
  const counts = (one: TestWithVerdict) =>
    failed(one) &&
    (one.followed_up ||
      !needsRetest(one) ||
      tests.some((first) => failed(first) && isRetestOf(one, first, rules)))
  // A rejection that does not count implies that another location has passed.
  const decisive = tests.find((one) => counts(one) || isPass(one.outcome) || one.reason === 'sender_blocked')
  const isCurrentFailure = decisive !== undefined && counts(decisive) && !isStale(decisive, rules, nowMs)
  const test = (isCurrentFailure ? decisive : tests[0]) ?? null
  const { probe_id, region } = location
  const seen = { probe_id, region, location, test, outcome: test?.outcome ?? null, test_id: test?.id ?? null }
  if (test === null) return { ...seen, vote: 'missing', reason: 'no_test_yet' }
  if (isStale(test, rules, nowMs)) return { ...seen, vote: 'missing', reason: 'stale' }
  if (test.verdict === 'fail' && !isCurrentFailure)
    return { ...seen, vote: 'missing', reason: 'retest_awaited' }
  return { ...seen, vote: votesByVerdict[test.verdict], reason: test.reason }
}

const votesByVerdict = {
  pass: 'pass',
  slow: 'pass',
  fail: 'fail',
  abstain: 'abstain',
  waiting: 'missing',
} as const

/** The tolerance when comparing wall-clock times, because the clock is adjusted in small steps. */
export const roundingMs = 1000

/**
 * Whether the test is a re-test of `earlier`: a failure triggered it, or it started at least `retest_wait_s`
 * after `earlier` ended. A scheduled test or "Test now" that started sooner does not count.
 */
export const isRetestOf = (test: TestFact, earlier: TestFact, rules: MonitorRules): boolean =>
  earlier.started_ms < test.started_ms &&
  (test.cause === 'retest' ||
    test.cause === 'open' ||
    test.started_ms >= earlier.finished_ms + Math.max(0, rules.retest_wait_s * 1000 - roundingMs))

/**
 * The votes of the assigned locations and their substitutes in a confirmation. A substitute replaces an
 * offline location only until that location reports again.
 *
 * In mode `seed`, the location that failed first needs a re-test. So does any location that lacks a
 * self-check, and every location if too few remain for a quorum.
 */
export function confirmationVotes(confirmation: Confirmation, moment: Moment): CastVote[] {
  const { rules, evidence } = moment
  const substitutes = new Set(Object.values(confirmation.substitutes))
  const cast = (location: VotingLocation, isAlone: boolean): CastVote => {
    const isFirst = effectiveMode(rules) === 'seed' && location.probe_id === confirmation.first_probe_id
    return castVote(
      location,
      confirmation.since_ms,
      moment,
      (test) => isFirst || isAlone || !!test.needs_retest,
    )
  }
  const votes = evidence.locations
    .filter((location) => location.planned || substitutes.has(location.probe_id))
    .map((location) => cast(location, false))
    .filter((vote) => !isAbsent(vote) || confirmation.substitutes[vote.probe_id] === undefined)
  return tooFewRemain(votes, moment) ? votes.map(({ location }) => cast(location, true)) : votes
}

/** The locations that are assigned to the monitor, without substitutes. */
export const assignedLocations = <T>({ locations }: Evidence<T>): LocationEvidence<T>[] =>
  locations.filter(({ planned }) => planned)

/** The votes of the assigned locations by their tests since `sinceMs`. Failures need no re-test. */
export const votesSince = (sinceMs: number, moment: Moment): CastVote[] =>
  assignedLocations(moment.evidence).map((location) => castVote(location, sinceMs, moment))

/**
 * The location has no vote, and none can be expected. A location whose failures only lack a self-check is not
 * gone: the same fault of ours may affect all probes, and must not leave the decision to the last of them.
 */
export function isLocationGone({ vote, location }: CastVote, moment: Moment): boolean {
  if (vote === 'pass' || vote === 'fail' || isStillTesting(location, moment)) return false
  const [newest] = location.tests
  const isUnproven =
    newest !== undefined && sawFailure(newest) && !isStale(newest, moment.rules, moment.nowMs)
  return !isUnproven || isOffline(location, moment)
}

export const remainingVotes = (votes: readonly CastVote[], moment: Moment): CastVote[] =>
  votes.filter((vote) => !isLocationGone(vote, moment))

/** No quorum can come about, because too few locations are assigned or too many are gone. */
export const tooFewRemain = (votes: readonly CastVote[], moment: Moment): boolean =>
  independentCount(remainingVotes(votes, moment).map(({ location }) => location)) < moment.rules.quorum

/** A location's failures since its last pass, newest first, and that pass if it is known. */
export function failingRun({ tests }: VotingLocation): { failures: TestFact[]; passBefore: TestFact | null } {
  const passBefore = tests.find(({ outcome }) => isPass(outcome)) ?? null
  const since = passBefore === null ? tests : tests.slice(0, tests.indexOf(passBefore))
  return { failures: since.filter(({ verdict }) => verdict !== 'abstain'), passBefore }
}

/** The first failure of a location that went from passing to failing since `sinceMs`, or null. */
export function beganToFail(location: VotingLocation, sinceMs: number): TestFact | null {
  const { failures, passBefore } = failingRun(location)
  const first = failures.at(-1)
  return first !== undefined && passBefore !== null && first.started_ms >= sinceMs ? first : null
}

export const isAbsent = ({ vote, location }: CastVote): boolean => vote === 'missing' && location.lost

/**
 * Whether the probe keeps testing on its own. After a scheduled test fails, it re-tests, and then tests at
 * the incident interval until one of its own tests passes (probe/schedule/retest.ts). Requested tests do not
 * affect this. An interval test that was already running at that pass may still fail, and no test follows it.
 */
export function retestsOnItsOwn(location: VotingLocation): boolean {
  const { failures, passBefore } = failingRun(location)
  // The probe does not treat a policy rejection as a failure, so it does not re-test.
  if (failures.find((test) => !isUnscheduledTest(test))?.outcome === 'blocked') return false
  if (failures.some(({ cause }) => cause === 'slot' || cause === 'retest')) return true
  return (
    failures.some(({ cause }) => cause === 'open') && (passBefore === null || isUnscheduledTest(passBefore))
  )
}

/** The location saw a failure, even if its vote does not count for lack of a self-check or a re-test. */
export const sawFailure = ({ reason }: Pick<VoteView, 'reason'>): boolean =>
  ['failed', 'probe_unproven', 'on_trial', 'awaiting_proof', 'retest_awaited'].includes(reason)

export const tallyVotes = (votes: readonly CastVote[]): VoteTally =>
  tallyBallots(votes.map((vote): Ballot => ({ domain: vote.location.domain, vote: vote.vote })))

/** Its failure awaits a re-test, or a self-check that its probe has not already failed. */
const isAboutToFail = (cast: CastVote): boolean =>
  !cast.location.lost && sawFailure(cast) && !abstains(cast.location)

/**
 * The quorum decision without the votes that are still missing. The others decide if none of them fails, or
 * if the missing votes could not make the result `down`. Otherwise it stays open.
 */
export function decideWithoutAbsent(votes: readonly CastVote[], quorum: number): QuorumDecision {
  const staysOut = (cast: CastVote) => cast.vote === 'missing' && !isAboutToFail(cast)
  const present = tallyVotes(votes.filter((vote) => !staysOut(vote)))
  const atWorst = tallyVotes(votes.map((vote) => (staysOut(vote) ? { ...vote, vote: 'fail' } : vote)))
  if (present.failing > 0 && decideQuorum(atWorst, quorum) === 'down') return 'open'
  return decideQuorum(present, quorum)
}

export const isRejection = ({ outcome, vote }: CastVote): boolean => outcome === 'blocked' && vote === 'fail'

const dependsOnRejections = (votes: readonly CastVote[], quorum: number): boolean =>
  votes.some(isRejection) && !quorumFails(tallyVotes(votes.filter((vote) => !isRejection(vote))), quorum)

/** The votes that must have lasted: only the rejections, if there is no quorum without them. */
export const decisiveVotes = (votes: readonly CastVote[], quorum: number): readonly CastVote[] =>
  dependsOnRejections(votes, quorum) ? votes.filter(isRejection) : votes

/** A quorum that needs rejections also requires no pass, no pending vote, and two failing probes. */
export const rejectionsInsufficient = (votes: readonly CastVote[], quorum: number): boolean =>
  dependsOnRejections(votes, quorum) &&
  (votes.some(({ vote, location }) => vote === 'pass' || (vote === 'missing' && !location.lost)) ||
    votes.filter(sawFailure).length < 2)

export const showVote = ({ location: _, test: __, ...view }: CastVote): VoteView => view
