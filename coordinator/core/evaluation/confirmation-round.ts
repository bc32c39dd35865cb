/**
 * Opens the rounds of a confirmation. The first failing test starts the first round. Each location that
 * passed and then begins to fail starts another, in which only later tests vote. Otherwise, while an older
 * problem at one location is being confirmed, passes from before a new outage would count against that
 * outage.
 */

import { mayConfirmBySchedule } from '../monitors/quotas/budget.ts'
import { reportGraceMs, resultWaitMs } from './confirmation-jobs.ts'
import type { Confirmation, Moment, MonitorRules, MonitorState } from './evidence.ts'
import { settledMs } from './settled.ts'
import { isHardFailure, isUnscheduledTest, type TestFact } from './verdict.ts'
import { beganToFail, failingRun, isStale } from './votes.ts'

/** The confirmation that the evidence starts, or null. Only new failures start one. */
export const openConfirmation = (state: MonitorState, moment: Moment): Confirmation | null =>
  confirmationBy(newFailures, state, moment)

/** The confirmation for a replayed moment. No tests can be requested in the past, so every failure counts. */
export const pastConfirmation = (state: MonitorState, moment: Moment): Confirmation | null =>
  confirmationBy((failures) => failures, state, moment)

/**
 * Of a location's consecutive latest failures, those that may start a confirmation: the first one, and later
 * ones only if they are scheduled tests or re-tests.
 * - If a requested test could start one, failing locations would keep triggering tests at all locations.
 * - A test at the incident interval looks for that location's recovery, and must not make all locations test
 *   as often. A new outage is found by the scheduled tests, on which the maximum time to alert is based.
 *
 * Stale failures, and those known when a person resolved the incident, are skipped: the next one counts as
 * the first.
 */
function newFailures(
  failures: TestFact[],
  { settled_all_ms }: MonitorState,
  { rules, nowMs }: Moment,
): TestFact[] {
  const known = failures.findLast((test) => test.started_ms > settled_all_ms && !isStale(test, rules, nowMs))
  const first = failures.at(-1)
  return failures.filter(
    (test) => test === first || test === known || (!isUnscheduledTest(test) && test.cause !== 'open'),
  )
}

/** The confirmation starts with the eligible, unsettled failure that finished first. */
function confirmationBy(
  counted: typeof newFailures,
  state: MonitorState,
  moment: Moment,
): Confirmation | null {
  const { rules, evidence, nowMs } = moment
  const openers = evidence.locations.flatMap((location) => {
    const [newest] = location.tests
    if (newest === undefined || isStale(newest, rules, nowMs)) return []
    const run = failingRun(location).failures
    const failures = counted(run, state, moment)
    const test = failures.findLast(({ started_ms }) => started_ms > settledMs(state, location))
    return test === undefined ? [] : [{ location, test, failedBefore: test !== run.at(-1) }]
  })
  const first = openers.sort((a, b) => a.test.finished_ms - b.test.finished_ms)[0]
  if (first === undefined) return null
  const { location, test, failedBefore } = first
  return {
    first_test_id: test.id,
    first_probe_id: location.probe_id,
    since_ms: test.started_ms,
    deadline_ms: deadlineOf(test, failedBefore, rules, nowMs),
    asked: askedSince(test.started_ms, state.hedge?.asked ?? {}),
    substitutes: {},
  }
}

/** The rounds after the first, oldest first. Each keeps the requests made since its first failing test. */
export function otherRounds(
  state: MonitorState,
  confirmation: Confirmation,
  { rules, evidence, nowMs }: Moment,
): Confirmation[] {
  const rounds = evidence.locations.flatMap((location): Confirmation[] => {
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
 * How long a round stays open after its first failing test started: two timeouts and the re-test delay. Under
 * a budget, every location's next scheduled test is awaited too.
 */
export function roundMs(rules: MonitorRules): number {
  const retestMs = (2 * rules.timeout_s + rules.retest_wait_s) * 1000 + reportGraceMs
  return Math.max(retestMs, mayConfirmBySchedule(rules) ? rules.period_s * 1000 + resultWaitMs(rules) : 0)
}

/**
 * The deadline of a round that opens at `nowMs`. If the failure was reported late, the other locations still
 * get time to report. `failedBefore`: the location was already failing, so its next test comes at the
 * incident interval and not after the re-test delay.
 */
function deadlineOf(test: TestFact, failedBefore: boolean, rules: MonitorRules, nowMs: number): number {
  const hardMs = isHardFailure(test.outcome) ? rules.hard_confirm_s * 1000 + resultWaitMs(rules) : 0
  const intervalMs = failedBefore
    ? Math.min(rules.open_period_s, rules.period_s) * 1000 + resultWaitMs(rules)
    : 0
  return Math.max(test.started_ms + Math.max(roundMs(rules), hardMs, intervalMs), nowMs + resultWaitMs(rules))
}
