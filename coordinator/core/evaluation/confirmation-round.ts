/**
 * The questions of a suspicion. The failing test that opened it asks the first one. Each vantage that passed
 * and has begun to fail asks another: has mail stopped since then? Without these, passes from before a new
 * outage would speak against it for as long as an older trouble at one vantage is under discussion.
 */
import { answerMs, reportGraceMs } from './confirmation-jobs.ts'
import type { Confirmation, Moment, MonitorRules, MonitorState } from './evidence.ts'
import { settledMs } from './settled.ts'
import { isExtra, isHardFailure, type TestFact } from './verdict.ts'
import { beganToFail, failingRun, isStale } from './votes.ts'

/** The suspicion that the evidence opens, or null. Old news opens nothing. */
export const openConfirmation = (state: MonitorState, moment: Moment): Confirmation | null =>
  confirmationBy(newsOf, state, moment)

/** The suspicion of a moment in the past: nobody can be asked any more, so every failure counts. */
export const pastConfirmation = (state: MonitorState, moment: Moment): Confirmation | null =>
  confirmationBy((failures) => failures, state, moment)

/**
 * The failures that may open a question, of those that a vantage's newest tests end with. It is news when a
 * vantage begins to fail. Its further failures are news only if its timetable sent the tests:
 * - A test that was asked for answers a question. If it could open another, vantages that fail would go on
 *   asking each other, and those that pass, for as long as they fail.
 * - A test of the faster rhythm looks for the end of its vantage's own trouble, and must not make everybody
 *   test as often. An outage that begins then is found by the slots, on which the detection bound rests.
 *
 * Stale failures, and those known when a person ended the incident, are passed over: the first one after them
 * counts as the beginning.
 */
function newsOf(
  failures: TestFact[],
  { settled_all_ms }: MonitorState,
  { rules, nowMs }: Moment,
): TestFact[] {
  const known = failures.findLast((test) => test.started_ms > settled_all_ms && !isStale(test, rules, nowMs))
  const first = failures.at(-1)
  return failures.filter(
    (test) => test === first || test === known || (!isExtra(test) && test.cause !== 'open'),
  )
}

/** Opened by the failure that ended first, of those that count and are not settled. */
function confirmationBy(counted: typeof newsOf, state: MonitorState, moment: Moment): Confirmation | null {
  const { rules, evidence, nowMs } = moment
  const openers = evidence.vantages.flatMap((vantage) => {
    const [newest] = vantage.tests
    if (newest === undefined || isStale(newest, rules, nowMs)) return []
    const run = failingRun(vantage).failures
    const failures = counted(run, state, moment)
    const test = failures.findLast(({ started_ms }) => started_ms > settledMs(state, vantage))
    return test === undefined ? [] : [{ vantage, test, failedBefore: test !== run.at(-1) }]
  })
  const first = openers.sort((a, b) => a.test.finished_ms - b.test.finished_ms)[0]
  if (first === undefined) return null
  const { vantage, test, failedBefore } = first
  return {
    first_test_id: test.id,
    first_probe_id: vantage.probe_id,
    since_ms: test.started_ms,
    deadline_ms: deadlineOf(test, failedBefore, rules, nowMs),
    asked: askedSince(test.started_ms, state.hedge?.asked ?? {}),
    substitutes: {},
  }
}

/** Oldest first; each keeps the requests that were made since its first failing test. */
export function otherRounds(
  state: MonitorState,
  confirmation: Confirmation,
  { rules, evidence, nowMs }: Moment,
): Confirmation[] {
  const rounds = evidence.vantages.flatMap((location): Confirmation[] => {
    const test = beganToFail(location, settledMs(state, location) + 1)
    if (test === null || test.id === confirmation.first_test_id) return []
    return [
      {
        ...confirmation,
        first_test_id: test.id,
        first_probe_id: location.probe_id,
        since_ms: test.started_ms,
        deadline_ms: deadlineOf(test, false, rules, Math.min(nowMs, test.finished_ms)),
        asked: askedSince(test.started_ms, confirmation.asked),
      },
    ]
  })
  return rounds.sort((a, b) => a.since_ms - b.since_ms)
}

const askedSince = (sinceMs: number, asked: Confirmation['asked']): Confirmation['asked'] =>
  Object.fromEntries(Object.entries(asked).filter(([, askedMs]) => askedMs >= sinceMs))

/**
 * How long a question stays open after its first failing test was sent: two timeouts and the wait between.
 */
export const roundMs = (rules: MonitorRules): number =>
  (2 * rules.timeout_s + rules.retest_wait_s) * 1000 + reportGraceMs

/**
 * When a question that was opened at `nowMs` is given up. Where the failure was reported late, as by a probe
 * that was cut off, the others still get their time to answer. `failedBefore`: the vantage was failing
 * already, so that no re-test follows, but the next test of the faster rhythm.
 */
function deadlineOf(test: TestFact, failedBefore: boolean, rules: MonitorRules, nowMs: number): number {
  const hardMs = isHardFailure(test.outcome) ? rules.hard_confirm_s * 1000 + answerMs(rules) : 0
  const rhythmMs = failedBefore ? Math.min(rules.open_period_s, rules.period_s) * 1000 + answerMs(rules) : 0
  return Math.max(test.started_ms + Math.max(roundMs(rules), hardMs, rhythmMs), nowMs + answerMs(rules))
}
