/** Mutations of the core: how results become votes, and votes a status. */
import type { Mutant } from './mutant.ts'

const quorum = 'test/unit/evaluation/quorum.test.ts'
const verdict = 'test/unit/evaluation/verdict.test.ts'
const evidence = 'test/scenarios/evaluation-evidence.test.ts'
const votes = 'test/unit/evaluation/unconfirmed.test.ts'
const transcripts = 'test/scenarios/evaluation-transcripts.test.ts'

export const quorumMutants: Mutant[] = [
  {
    name: 'quorum-one-less',
    file: 'coordinator/core/evaluation/quorum.ts',
    find: 'failing >= quorum && failing > passing',
    replace: 'failing >= quorum - 1 && failing > passing',
    why: 'Nobody is alerted by fewer independent locations than the quorum.',
    caughtBy: {
      file: quorum,
      test: 'the status > f _ _, quorum 2: open, because a missing vote is never a failing one',
    },
  },
  {
    name: 'majority-ignored',
    file: 'coordinator/core/evaluation/quorum.ts',
    find: ' => failing >= quorum && failing > passing',
    replace: ' => failing >= quorum && passing >= 0',
    why: 'Down needs more failing than passing independent locations.',
    caughtBy: {
      file: quorum,
      test: 'the status > f f p p, quorum 2: partial, because as many pass as fail',
    },
  },
  {
    name: 'missing-vote-fails',
    file: 'coordinator/core/evaluation/quorum.ts',
    find: "failing: groupsWith('fail').difference(passing).size",
    replace: "failing: groupsWith('fail').union(groupsWith('missing')).difference(passing).size",
    why: 'A missing vote is never a failing vote.',
    caughtBy: {
      file: quorum,
      test: 'the status > f _ _, quorum 2: open, because a missing vote is never a failing one',
    },
  },
  {
    name: 'missing-vote-not-waited-for',
    file: 'coordinator/core/evaluation/quorum.ts',
    find: "if (missing > 0 || passing === 0) return 'open'",
    replace: "if (passing === 0) return 'open'",
    why: 'Partial and up are decided with all votes in.',
    caughtBy: { file: quorum, test: 'the status > p p _, quorum 2: open, because up needs all votes in' },
  },
  {
    name: 'abstention-fails',
    file: 'coordinator/core/evaluation/quorum.ts',
    find: "failing: groupsWith('fail').difference(passing).size",
    replace: "failing: groupsWith('fail').union(groupsWith('abstain')).difference(passing).size",
    why: "A location that abstains is no evidence about the customer's mail.",
    caughtBy: {
      file: quorum,
      test: 'the status > f a a, quorum 2: open, because an abstention neither: too few healthy vantages',
    },
  },
  {
    name: 'failure-domains-ignored',
    file: 'coordinator/core/evaluation/failure-domain.ts',
    find: 'if (shareFailureDomain(a, b)) group',
    replace: 'if (a === b) group',
    why: 'Two locations that share a region, a network or a return domain count as one.',
    caughtBy: { file: quorum, test: 'the status > ff _, quorum 2: open, because and no quorum of two' },
  },
]

export const verdictMutants: Mutant[] = [
  {
    name: 'overdue-by-a-wrong-clock',
    file: 'coordinator/store/evaluation/evidence.ts',
    find: 'where least(o.at + ',
    replace: 'where least(o.at + 0 * ',
    why: 'The age of an overdue report is measured by the corrected clock.',
    caughtBy: {
      file: 'test/flow/evaluation/evidence.test.ts',
      test: 'the evidence on PostgreSQL > an overdue message > has its reported send time, corrected for the clock offset',
    },
  },
  {
    name: 'unknown-clock-not-estimated',
    file: 'coordinator/core/fleet/probe-clock.ts',
    find: 'return Math.abs(offsetMs) <= transitMsMax ? null : offsetMs',
    replace: 'return Math.abs(offsetMs) >= transitMsMax ? null : offsetMs',
    why: 'If a probe does not know that its clock is wrong, the times of its batches correct it.',
    caughtBy: {
      file: 'test/sim/probe-clocks.test.ts',
      test: "mode fast > eu's clock is 540 s behind: an outage (refused) is reported as if the offset were known",
    },
  },
  {
    name: 'future-tests-hide-new-ones',
    file: 'coordinator/store/evaluation/tests.ts',
    find: 'r.started_at <= ',
    replace: 'r.started_at >= ',
    why: 'Where a clock was ahead and has been set right, the tests since are read.',
    caughtBy: {
      file: 'test/flow/evaluation/clocks.test.ts',
      test: 'after a fast clock is corrected, the newest tests are still found among the old ones',
    },
  },
  {
    name: 'pass-overlooked-by-witnesses',
    file: 'coordinator/core/evaluation/corroboration.ts',
    find: 'return failing >= quorum && passing === 0',
    replace: 'return failing >= quorum',
    why: 'If a location passes, nobody gets MAYBE DOWN.',
    caughtBy: {
      file: votes,
      test: 'an outage is corroborated > by a quorum with or without self-checks, unless a location passed',
    },
  },
  {
    name: 'proof-waited-for-without-end',
    file: 'coordinator/core/evaluation/verdict.ts',
    find: 'if (nowMs < test.finished_ms + selfCheckWaitMs)',
    replace: 'if (nowMs < Number.POSITIVE_INFINITY)',
    why: 'A probe that cannot prove itself within a minute abstains, so that the others can decide.',
    caughtBy: { file: verdict, test: 'a verdict > after a minute without proof the word does not count' },
  },
  {
    name: 'greylisting-fails',
    file: 'coordinator/core/evaluation/verdict.ts',
    find: '!isKnownSender(test.started_ms, context)',
    replace: 'context.monitors_held < 0',
    why: 'A deferral of a sender that has never passed is a first greylisting.',
    caughtBy: {
      file: verdict,
      test: 'a verdict > a deferral of a probe that has never passed is initial greylisting',
    },
  },
  {
    name: 'greylisting-of-a-new-sender-fails',
    file: 'coordinator/core/evaluation/verdict.ts',
    find: 'joined_ms !== null && joined_ms <= atMs',
    replace: '(joined_ms ?? 0) <= atMs',
    why: 'A probe with another return address is another sender, which a server that greylists does not know.',
    caughtBy: {
      file: verdict,
      test: 'a verdict > a pass before a deferral: from an earlier return address was that of another sender',
    },
  },
  {
    name: 'one-refusal-speaks-for-all',
    file: 'coordinator/core/evaluation/votes.ts',
    find: 'votes.filter(sawFailure).length < 2',
    replace: 'votes.filter(sawFailure).length < 1',
    why: 'A single probe that is rejected cannot tell that the server rejects everybody.',
    caughtBy: { file: transcripts, test: 'blocked > only one probe exists' },
  },
  {
    name: 'rejections-do-not-wait',
    file: 'coordinator/core/evaluation/votes.ts',
    find: "vote === 'missing' && !location.lost",
    replace: "vote === 'missing' && location.lost",
    why: 'Rejections are an outage only when every location has answered, and none has passed.',
    caughtBy: { file: transcripts, test: 'blocked > the only location that passes is slow' },
  },
  {
    name: 'early-test-is-the-retest',
    file: 'coordinator/core/evaluation/votes.ts',
    find: 'Math.max(0, rules.retest_wait_s * 1000 - roundingMs)',
    replace: '0',
    why: 'Nothing shortens the wait before a re-test.',
    caughtBy: { file: transcripts, test: 'votes > the latest of a vantage counts' },
  },
  {
    name: 'quick-failure-not-held',
    file: 'coordinator/core/evaluation/lasting.ts',
    find: "=== 'seed' ? rules.retest_wait_s : 0",
    replace: "=== 'seed' ? 0 : 0",
    why: 'Confirmations from the first seconds of a failure do not outvote a re-test that passes.',
    caughtBy: { file: transcripts, test: 'retest > a service is busy for eight seconds' },
  },
  {
    name: 'skipped-login-ages-the-vote',
    file: 'coordinator/core/evaluation/verdict.ts',
    find: 'test.skipped_until_ms ?? test.finished_ms',
    replace: 'test.finished_ms',
    why: 'A skipped login does not age the failure before it.',
    caughtBy: { file: transcripts, test: 'logins > the password stops working, and works again' },
  },
  {
    name: 'greylisting-memory-endless',
    file: 'coordinator/core/evaluation/verdict.ts',
    find: '>= atMs - greylistMemoryMs',
    replace: '>= atMs - Number.POSITIVE_INFINITY',
    why: 'A sender that has not passed for 30 days may be greylisted again.',
    caughtBy: {
      file: verdict,
      test: 'a verdict > the last pass before a deferral: a millisecond earlier is forgotten',
    },
  },
  {
    name: 'blocked-address-fails',
    file: 'coordinator/core/evaluation/verdict.ts',
    find: "return { verdict: 'abstain', reason: 'sender_blocked' }",
    replace: "return { verdict: 'fail', reason: 'failed' }",
    why: 'A server that refuses our address by policy may still take the mail of others.',
    caughtBy: {
      file: verdict,
      test: 'a verdict > blocked at a probe known to be healthy: abstain sender_blocked',
    },
  },
  {
    name: 'standing-verdict-never-stale',
    file: 'coordinator/core/evaluation/verdict.ts',
    find: 'if (nowMs > currentUntilMs(test) + staleAfterMs(monitor))',
    replace: 'if (nowMs > test.finished_ms + Number.POSITIVE_INFINITY)',
    why: 'A standing verdict becomes no_data after period, timeout and a minute.',
    caughtBy: {
      file: verdict,
      test: "a location's latest verdict > becomes no_data after the interval, the timeout and a minute",
    },
  },
  {
    name: 'stale-votes-counted',
    file: 'coordinator/core/evaluation/votes.ts',
    find: "if (isStale(test, rules, nowMs)) return { ...seen, vote: 'missing', reason: 'stale' }",
    replace: '',
    why: 'A vote is about the present: an old one counts as missing.',
    caughtBy: {
      file: evidence,
      test: 'a confirmation round > counts no vote from a stale test',
    },
  },
]
