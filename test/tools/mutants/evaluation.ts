/**
 * Mutations of the evaluation: confirming a failure, opening and resolving incidents, and the maximum time to
 * alert.
 */
import type { Mutant } from './mutant.ts'

const bound = 'test/unit/monitors/core-detection-bound.test.ts'
const transcripts = 'test/scenarios/evaluation-transcripts.test.ts'
const evidence = 'test/scenarios/evaluation-evidence.test.ts'
const aheadUnknown =
  'a probe whose clock is ahead by unknown seconds, so its slot seems to start after the test'

export const confirmationMutants: Mutant[] = [
  {
    name: 'outage-begins-with-its-first-failing-test',
    file: 'coordinator/core/evaluation/incident-opening.ts',
    find: 'last_good_ms: lastGoodMs(moment, round.since_ms)',
    replace: 'last_good_ms: round.since_ms',
    why: 'An outage began at some time after the last good test was sent.',
    caughtBy: {
      file: 'test/sim/outage-start.test.ts',
      test: 'a simulated outage > began between the last good test and the first failing one (swallowed)',
    },
  },
  {
    name: 'good-test-of-after-the-first-failing-one',
    file: 'coordinator/core/evaluation/incident-opening.ts',
    find: 'finished_ms <= beforeMs',
    replace: 'finished_ms <= beforeMs * 2',
    why: 'A good test that was sent after the first failing one says nothing about the beginning.',
    caughtBy: {
      file: 'test/sim/outage-start.test.ts',
      test: 'a simulated outage > has the correct start when all links were cut and it is reported afterwards',
    },
  },
  {
    name: 'slot-of-the-away-waited-for',
    file: 'coordinator/core/evaluation/confirmation-jobs.ts',
    find: 'location.connected_ms > startedMs',
    replace: 'location.connected_ms < 0',
    why: 'A probe that was away when its slot was due may have missed it.',
    caughtBy: { file: transcripts, test: 'lost-vantage > who comes back after its slot was due is asked' },
  },
  {
    name: 'forgotten-question-waited-for',
    file: 'coordinator/core/evaluation/confirmation-jobs.ts',
    find: '(isMissing && mayHaveLostJob(',
    replace: '(!isMissing && mayHaveLostJob(',
    why: 'A probe that was restarted after it was asked may have forgotten the job.',
    caughtBy: {
      file: transcripts,
      test: 'lost-vantage > who was started again after it was asked is asked anew',
    },
  },
  {
    name: 'overdue-answer-asked-for-at-each-return',
    file: 'coordinator/core/evaluation/confirmation-jobs.ts',
    find: 'return !location.overdue.some(',
    replace: 'return askedMs > 0 || !location.overdue.some(',
    why: 'A link that comes and goes causes no flood of questions: an overdue test is still under way.',
    caughtBy: {
      file: evidence,
      test: 'a probe that has reconnected since a test was requested > is not asked again while its test is running',
    },
  },
  {
    name: 'answered-slot-of-a-clock-ahead-waited-for',
    file: 'coordinator/core/evaluation/confirmation-jobs.ts',
    find: 'test.started_ms >= startedMs - undetectedSkewMs',
    replace: 'test.started_ms >= startedMs',
    why: 'If a clock is ahead, its slot seems to begin after the test that has answered.',
    caughtBy: {
      file: evidence,
      test: `${aheadUnknown} > a scheduled test that has already finished is not waited for`,
    },
  },
  {
    name: 'late-slot-mail-of-a-clock-ahead-starts-nobody',
    file: 'coordinator/core/evaluation/early-confirmation.ts',
    find: 'const earlyMs = Math.min(undetectedSkewMs, periodMs / 4)',
    replace: 'const earlyMs = Math.min(undetectedSkewMs, 0)',
    why: 'A clock that is ahead sends the mail of a slot before the slot is due by ours.',
    caughtBy: { file: evidence, test: `${aheadUnknown} > a slot mail that is late starts the others` },
  },
  {
    name: 'hold-by-the-first-question-only',
    file: 'coordinator/core/evaluation/confirmation.ts',
    find: '[first, ...others].flatMap(failureHoldEndsMs(rules))',
    replace: '[first].flatMap(failureHoldEndsMs(rules))',
    why: 'A failure that began earlier but was reported later has lasted its three minutes sooner.',
    caughtBy: {
      file: transcripts,
      test: 'hard-failure > what failed before, and was told of later, has lasted as soon',
    },
  },
  {
    name: 'future-asked-about-again-and-again',
    file: 'coordinator/core/evaluation/early-confirmation.ts',
    find: 'started_ms <= nowMs && nowMs < started_ms',
    replace: 'nowMs < started_ms',
    why: 'A clock that was set does not flood the customer with mail.',
    caughtBy: {
      file: evidence,
      test: 'a message reported as overdue while an older failure is being confirmed > is not asked about again and again where it is dated in the future',
    },
  },
  {
    name: 'hedge-only-while-nothing-is-suspected',
    file: 'coordinator/core/evaluation/confirmation.ts',
    find: 'confirmEarly(asking.confirmation.asked, moment)',
    replace: "confirmEarly(asking.confirmation.asked, { ...moment, rules: { ...rules, mode: 'fast' } })",
    why: 'A slow slot starts the others even while an older trouble is under discussion: the bound relies on it.',
    caughtBy: {
      file: transcripts,
      test: "hedged > a slot's mail that is slow starts the others while an older trouble is under discussion",
    },
  },
  {
    name: 'not-run-asked-again-and-again',
    file: 'coordinator/core/evaluation/confirmation-jobs.ts',
    find: 'test.finished_ms + probeRecheckMs : askedMs + resultWaitMs(rules)',
    replace: 'test.finished_ms + probeRecheckMs : askedMs + probeRecheckMs',
    why: 'A location that was asked gets time to answer before it is asked again.',
    caughtBy: {
      file: evidence,
      test: 'a test that was not run > is requested again only once, so that the new request has time to finish',
    },
  },
  {
    name: 'not-run-taken-for-an-answer',
    file: 'coordinator/core/evaluation/early-confirmation.ts',
    find: "outcome !== 'not_run'",
    replace: "outcome !== 'blocked'",
    why: 'A test that was not run answers nothing.',
    caughtBy: {
      file: evidence,
      test: 'a test that was not run > does not stop an overdue message from triggering a test at its probe',
    },
  },
  {
    name: 'earlier-test-votes',
    file: 'coordinator/core/evaluation/votes.ts',
    find: 'location.tests.filter((test) => test.started_ms >= sinceMs)',
    replace: 'location.tests.filter((test) => test.finished_ms >= sinceMs)',
    why: "Only tests sent since the confirmation's first failing test vote.",
    caughtBy: { file: transcripts, test: 'votes > a test that was sent before and ends after is no vote' },
  },
  {
    name: 'first-vote-stands',
    file: 'coordinator/core/evaluation/votes.ts',
    find: 'const tests = testsSince(location, sinceMs)',
    replace: 'const tests = testsSince(location, sinceMs).slice(-1)',
    why: "A location's latest test votes.",
    caughtBy: { file: transcripts, test: 'votes > the latest of a vantage counts' },
  },
  {
    name: 'running-slot-not-waited-for',
    file: 'coordinator/core/evaluation/confirmation-jobs.ts',
    find: 'return nowMs < dueMs ? dueMs : null',
    replace: 'return null',
    why: 'A slot that is already running answers the question.',
    caughtBy: {
      file: transcripts,
      test: 'suspicion > whose slot is running answers by it, the others are asked',
    },
  },
  {
    name: 'lost-vantage-asked',
    file: 'coordinator/core/evaluation/confirmation-jobs.ts',
    find: 'if (location.lost) return neverMs',
    replace: '',
    why: 'An offline location is not asked.',
    caughtBy: {
      file: transcripts,
      test: 'unconfirmed > the last location is not enough for down',
    },
  },
  {
    name: 'retest-skipped',
    file: 'coordinator/core/evaluation/votes.ts',
    find: "const isFirst = effectiveMode(rules) === 'seed'",
    replace: 'const isFirst = rules.vantages === 0',
    why: 'In mode seed, the first location fails only after its re-test.',
    caughtBy: { file: transcripts, test: 'retest > nobody is woken before the re-test is lost too' },
  },
  {
    name: 'who-tests-itself-is-asked-beside',
    file: 'coordinator/core/evaluation/votes.ts',
    find: "failures.some(({ cause }) => cause === 'slot' || cause === 'retest')",
    replace: "failures[0]?.cause === 'slot' || failures[0]?.cause === 'retest'",
    why: 'A location that was asked once keeps testing on its own, and need not be asked each time.',
    caughtBy: {
      file: transcripts,
      test: 'incident > whoever does not test by itself is asked every five minutes',
    },
  },
  {
    name: 'retest-awaited-that-nobody-makes',
    file: 'coordinator/core/evaluation/votes.ts',
    find: '(passBefore === null || isUnscheduledTest(passBefore))',
    replace: 'true',
    why: 'The last tests at the incident interval are not repeated, so no re-test may be awaited for them.',
    caughtBy: {
      file: transcripts,
      test: 'retest > of the faster rhythm, after which that has ended, is asked for',
    },
  },
  {
    name: 'retest-not-waited-for',
    file: 'coordinator/core/evaluation/confirmation.ts',
    find: '(nowMs < deadlineMs && isRetestAwaited(votes, round)',
    replace: '(nowMs < round.since_ms && isRetestAwaited(votes, round)',
    why: "A quorum of the others does not replace the first location's re-test.",
    caughtBy: { file: transcripts, test: 'retest > a quorum of the others does not stand in for it' },
  },
  {
    name: 'one-vantage-not-tested-twice',
    file: 'coordinator/core/evaluation/votes.ts',
    find: "rules.vantages === 1 ? 'seed' : rules.mode",
    replace: 'rules.mode',
    why: 'A single location always needs a re-test, whatever the mode.',
    caughtBy: {
      file: transcripts,
      test: 'one-vantage > in mode fast too',
    },
  },
  {
    name: 'hard-failure-not-held',
    file: 'coordinator/core/evaluation/confirmation.ts',
    find: "const held = (result === 'down' || allFail) &&",
    replace: 'const held = allFail &&',
    why: 'A refusal that lasts less than three minutes wakes nobody.',
    caughtBy: { file: transcripts, test: 'hard-failure > a minute of it wakes nobody' },
  },
  {
    name: 'deadline-never-reached',
    file: 'coordinator/core/evaluation/confirmation.ts',
    find: 'const unconfirmed = (isOverdue || isFinal) &&',
    replace: 'const unconfirmed = isFinal &&',
    why: 'A confirmation with missing votes ends at its deadline, and the operator is alerted.',
    caughtBy: {
      file: transcripts,
      test: 'unconfirmed > one that fails, and could be agreed with by the lost one, stays unconfirmed',
    },
  },
  {
    name: 'substitute-never-seated',
    file: 'coordinator/core/evaluation/substitutes.ts',
    find: 'if (probe === undefined) return',
    replace: 'if (probe === undefined || key !== spare) return',
    why: 'An offline location whose vote is missing is replaced from the pool at once.',
    caughtBy: {
      file: transcripts,
      test: 'lost-vantage > its substitute is asked at once and votes in its place',
    },
  },
  {
    name: 'answers-ask-in-turn',
    file: 'coordinator/core/evaluation/confirmation-round.ts',
    find: '(!isUnscheduledTest(test) && ',
    replace: '(',
    why: "Failing locations do not trigger each other's tests again and again.",
    caughtBy: {
      file: 'test/unit/evaluation/settling.test.ts',
      test: 'a requested test > triggers no more requests if its location already failed, which would loop forever',
    },
  },
  {
    name: 'faster-rhythm-asks-everybody',
    file: 'coordinator/core/evaluation/confirmation-round.ts',
    find: " && test.cause !== 'open')",
    replace: ')',
    why: 'Where one region fails for hours the others test in their own rhythm.',
    caughtBy: {
      file: transcripts,
      test: 'quorum > a region that fails for hours does not make the others test in its rhythm',
    },
  },
  {
    name: 'second-word-of-the-faster-rhythm-not-waited-for',
    file: 'coordinator/core/evaluation/confirmation-round.ts',
    find: 'const intervalMs = failedBefore ?',
    replace: 'const intervalMs = !failedBefore ?',
    why: 'The operator is not alerted about a location whose next test is not due yet.',
    caughtBy: {
      file: transcripts,
      test: 'quorum > a region that fails alone pages nobody where the faster rhythm is slower than a re-test',
    },
  },
  {
    name: 'silence-told-of-again-at-once',
    file: 'coordinator/core/evaluation/steady-state.ts',
    find: 'Math.max(evidence.observing_since_ms, state.settled_all_ms)',
    replace: 'evidence.observing_since_ms',
    why: 'After an incident for missing results is resolved by hand, it does not reopen at once.',
    caughtBy: { file: transcripts, test: 'by-hand > a silence that lasts is not told of at once again' },
  },
  {
    name: 'past-failures-that-were-asked-for-do-not-count',
    file: 'coordinator/core/evaluation/confirmation-round.ts',
    find: 'confirmationBy((failures) => failures, state',
    replace: 'confirmationBy(newFailures, state',
    why: 'Nobody can be asked in the past, so every lost mail counts, even of a test that was asked for.',
    caughtBy: {
      file: 'test/unit/evaluation/settling.test.ts',
      test: 'a requested test > counts in a past outage, although its location failed before',
    },
  },
  {
    name: 'partial-settles-what-came-after',
    file: 'coordinator/core/evaluation/confirmation.ts',
    find: 'settleUpTo(lastPassMs(votes), state, evidence)',
    replace: 'settleUpTo(lastPassMs(votes) + nowMs, state, evidence)',
    why: 'A pass speaks against no failure that was sent after it.',
    caughtBy: {
      file: transcripts,
      test: 'open-question > the answer partial settles no failing test that was sent after what passed',
    },
  },
  {
    name: 'known-failure-opens-anew',
    file: 'coordinator/core/evaluation/confirmation-round.ts',
    find: 'failures.findLast(({ started_ms }) => started_ms > settledMs(state, location))',
    replace: 'failures.at(-1)',
    why: 'What was known when an incident was ended by hand opens no new one.',
    caughtBy: { file: transcripts, test: 'by-hand > the next failing test opens another' },
  },
  {
    name: 'silence-not-told',
    file: 'coordinator/core/evaluation/steady-state.ts',
    find: "[...asking, { kind: 'open_incident', incident_kind: 'unconfirmed', ...known }]",
    replace: 'asking',
    why: 'The operator is alerted when no location has a usable result.',
    caughtBy: {
      file: transcripts,
      test: 'silence > silence of all is told to the operator, and ends by itself',
    },
  },
  {
    name: 'silence-since-it-was-noticed',
    file: 'coordinator/core/evaluation/steady-state.ts',
    find: 'Math.min(Math.max(...reportedMs), nowMs)',
    replace: 'nowMs',
    why: 'A silence began with the last result, not when it was noticed.',
    caughtBy: {
      file: transcripts,
      test: 'silence > silence of all is told to the operator, and ends by itself',
    },
  },
  {
    name: 'deadline-in-an-empty-room',
    file: 'coordinator/core/evaluation/confirmation.ts',
    find: 'evidence.observing_since_ms + resultWaitMs(rules)',
    replace: '0 * evidence.observing_since_ms * resultWaitMs(rules)',
    why: 'After coordinator downtime, the wait for results restarts.',
    caughtBy: {
      file: transcripts,
      test: 'coordinator-away > a suspicion that was just opened is not given up before all could answer',
    },
  },
  {
    name: 'passes-not-asked-again',
    file: 'coordinator/core/evaluation/confirmation-jobs.ts',
    find: "if (vote === 'pass') return passingAskMs(cast, askedMs, round)",
    replace: "if (vote === 'pass') return neverMs",
    why: 'A location that passed is asked again when another begins to fail.',
    caughtBy: {
      file: transcripts,
      test: 'open-question > those that pass find it before their own slots do',
    },
  },
  {
    name: 'one-question-only',
    file: 'coordinator/core/evaluation/confirmation.ts',
    find: 'const down = [first, ...others].find(({ isDown }) => isDown)',
    replace: 'const down = [first].find(({ isDown }) => isDown)',
    why: 'Passes from before a new outage do not speak against it while an older question is open.',
    caughtBy: {
      file: 'test/scenarios/evaluation-bound.slow.test.ts',
      test: 'an outage that begins while a single location is already failing > is detected within the maximum time in mode fast',
    },
  },
  {
    name: 'lost-vantage-waited-for',
    file: 'coordinator/core/evaluation/confirmation.ts',
    find: 'allHaveVoted || nowMs >= deadlineMs',
    replace: 'false',
    why: 'A passing quorum does not need the offline locations.',
    caughtBy: { file: transcripts, test: 'unconfirmed > a quorum that passes without a lost vantage is up' },
  },
  {
    name: 'old-news-suspects',
    file: 'coordinator/core/evaluation/confirmation-round.ts',
    find: 'if (newest === undefined || isStale(newest, rules, nowMs)) return []',
    replace: 'if (newest === undefined) return []',
    why: 'A failure from hours ago starts no confirmation.',
    caughtBy: { file: evidence, test: 'a confirmation round > is not opened by an old failure' },
  },
  {
    name: 'pending-monitor-judged',
    file: 'coordinator/core/evaluation/evaluate.ts',
    find: 'if (!state.watched) return evaluatePending(state, moment)',
    replace: '',
    why: 'A monitor that has never passed alerts nobody.',
    caughtBy: {
      file: 'test/scenarios/evaluation-properties.slow.test.ts',
      test: 'for any evidence > a monitor that has never passed alerts nobody',
    },
  },
]

export const incidentMutants: Mutant[] = [
  {
    name: 'all-clear-settles-all',
    file: 'coordinator/core/evaluation/incident.ts',
    find: 'settleUpTo(lastPassMs(votes), state, evidence)',
    replace: 'settleUpTo(nowMs, state, evidence)',
    why: 'A recovery settles no failure that was sent after the passes on which it rests.',
    caughtBy: {
      file: 'test/unit/evaluation/settling.test.ts',
      test: 'a recovery settles no failure that was sent after its passing tests',
    },
  },
  {
    name: 'first-return-settles-all',
    file: 'coordinator/core/evaluation/evaluate.ts',
    find: 'Math.min(tests[0]?.started_ms ?? passMs, passMs)',
    replace: 'tests[0]?.started_ms ?? passMs',
    why: 'The first return settles no failure that was sent after it.',
    caughtBy: {
      file: 'test/unit/evaluation/settling.test.ts',
      test: 'the first pass settles no failure that was sent after it',
    },
  },
  {
    name: 'recovery-with-one-witness',
    file: 'coordinator/core/evaluation/incident.ts',
    find: 'if (independentVoteCount(votes) > 1) return passing >= 2',
    replace: 'if (independentVoteCount(votes) > 1) return passing >= 1',
    why: 'With several independent locations, an incident ends when two of them pass.',
    caughtBy: {
      file: transcripts,
      test: 'recovery > two passes from one region end nothing',
    },
  },
  {
    name: 'recovery-by-an-earlier-test',
    file: 'coordinator/core/evaluation/incident.ts',
    find: 'votesSince(incident.opened_ms, moment)',
    replace: 'votesSince(incident.since_ms, moment)',
    why: 'Only tests sent after the incident opened can end it.',
    caughtBy: {
      file: evidence,
      test: 'an open incident > is not resolved by tests sent before it was opened',
    },
  },
  {
    name: 'one-pass-of-one-vantage-ends',
    file: 'coordinator/core/evaluation/second-pass.ts',
    find: "return vote === 'pass' && previous !== undefined && isPass(previous.outcome)",
    replace: "return vote === 'pass' && previous !== null",
    why: 'A single location needs two passes in a row.',
    caughtBy: { file: transcripts, test: 'recovery > one vantage: two passes in a row' },
  },
]

export const boundMutants: Mutant[] = [
  {
    name: 'bound-gap-of-the-lost',
    file: 'coordinator/core/monitors/time-to-alert/detection-bound.ts',
    find: "lost || verdict === 'abstain' || verdict === 'no_data' ? []",
    replace: "verdict === 'abstain' || verdict === 'no_data' ? []",
    why: 'An offline location leaves a gap between the starts of the others.',
    caughtBy: {
      file: bound,
      test: 'the maximum time to alert while some locations are offline > one of three is offline, seed: 1660 s becomes 2060 s',
    },
  },
  {
    name: 'bound-without-quorum',
    file: 'coordinator/core/monitors/time-to-alert/detection-bound.ts',
    find: 'if (new Set(sorted.map(({ group }) => group)).size < quorum) return null',
    replace: 'if (sorted.length < quorum) return null',
    why: 'Locations in one failure domain count as one, and without a quorum there is no maximum time to alert.',
    caughtBy: {
      file: bound,
      test: 'the maximum time to alert while some locations are offline > is undefined while the healthy locations are too few or not independent',
    },
  },
  {
    name: 'bound-seed',
    file: 'coordinator/core/monitors/time-to-alert/detection-bound.ts',
    find: "if (mode === 'seed') return wait + timeout",
    replace: "if (mode === 'seed') return timeout",
    why: 'Mode seed adds the wait before the re-test and the re-test.',
    caughtBy: {
      file: bound,
      test: 'the maximum time to alert > with 4 locations is 25.5 min (seed), 20 (fast), 17 (hedged)',
    },
  },
  {
    name: 'bound-fast',
    file: 'coordinator/core/monitors/time-to-alert/detection-bound.ts',
    find: "mode === 'fast' ? Math.min(quorumWaitS, timeout)",
    replace: "mode === 'fast' ? quorumWaitS",
    why: 'In mode fast no peer answers later than a test that it was asked for takes.',
    caughtBy: {
      file: bound,
      test: 'the maximum time to alert > a larger quorum waits for later scheduled tests, but never longer than a requested test takes',
    },
  },
  {
    name: 'bound-hedged',
    file: 'coordinator/core/monitors/time-to-alert/detection-bound.ts',
    find: ': Math.min(slow, quorumWaitS, timeout)',
    replace: ': Math.min(quorumWaitS, timeout)',
    why: 'In mode hedged the peers start at the slow mark.',
    caughtBy: {
      file: bound,
      test: 'the maximum time to alert > with 4 locations is 25.5 min (seed), 20 (fast), 17 (hedged)',
    },
  },
]
