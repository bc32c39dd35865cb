/** Mutations of the probe: what counts as a reply, and when it re-tests. */
import type { Mutant } from './mutant.ts'

const deaths = {
  file: 'test/sim/probe-crashes.test.ts',
  test: 'over some seeds, probes crash at every point and keep their guarantees',
}

export const probeMutants: Mutant[] = [
  {
    name: 'late-mail-passes',
    file: 'probe/runner/round-trip-deadline.ts',
    find: 'return event.back.at.monotonicMs < deadlineOf(state)',
    replace: 'return event.back.at.monotonicMs > 0',
    why: 'A mail that returns after the deadline annotates and is no pass.',
    caughtBy: {
      file: 'test/unit/probe/round-trip.test.ts',
      test: 'one round trip > counts a reply that arrived in time although this process read it too late',
    },
  },
  {
    name: 'probe-tests-no-second-time',
    file: 'probe/schedule/retest.ts',
    find: "return test.cause === 'slot' && isFailure(outcome) ? firstFailure(test, plan) : undefined",
    replace: "return test.cause === 'open' && isFailure(outcome) ? firstFailure(test, plan) : undefined",
    why: 'The probe itself tests again 30 s after a lost mail.',
    caughtBy: { file: 'test/unit/probe/retest.test.ts', test: 'the re-test > comes 30 s after a lost test' },
  },
  {
    name: 'restart-loses-the-return',
    file: 'probe/runner/round-trip-deadline.ts',
    find: "state.phase === 'out' && state.resumed !== undefined",
    replace: "state.phase === 'out' && state.attempts < 0",
    why: 'A mail that may have come back while the probe was started again was not lost.',
    caughtBy: {
      file: 'test/unit/probe/round-trip.test.ts',
      test: 'one round trip > has not run where the mail might have come back during a restart',
    },
  },
  {
    name: 'put-off-until-too-late-is-lost',
    file: 'probe/runner/round-trip-deadline.ts',
    find: "if (state.phase === 'out' && !wasAcceptedTooLate(state)) {",
    replace: "if (state.phase === 'out' && !wasAcceptedTooLate({ ...state, sent: null })) {",
    why: 'A mail that a server put off by policy until the end of its time, and took at last, was not lost.',
    caughtBy: {
      file: 'test/unit/probe/round-trip.test.ts',
      test: 'one round trip > a test that was blocked is blocked if accepted after 570 s without a reply',
    },
  },
  {
    name: 'rhythm-goes-by-wall-clock',
    file: 'probe/schedule/retest.ts',
    find: 'startedAt.monotonicMs >= firstStartedAt.monotonicMs',
    replace: 'startedAt.wallMs >= firstStartedAt.wallMs',
    why: 'A pass ends the faster rhythm, also where somebody has set the wall clock.',
    caughtBy: {
      file: 'test/unit/probe/retest.test.ts',
      test: 'faster testing after a lost re-test > ends on a pass even if the wall clock was set back by hours since the first failure',
    },
  },
  {
    name: 'retest-put-off-over-boot',
    file: 'probe/schedule/retest.ts',
    find: 'Math.min(due.wallMs - now.wallMs, waitMs)',
    replace: 'due.wallMs - now.wallMs + 0 * waitMs',
    why: 'A machine that has booted hours behind puts no re-test off for hours.',
    caughtBy: {
      file: 'test/unit/probe/retest.test.ts',
      test: 'a re-test sequence across a restart > delays the re-test no longer than before if the machine boots with its clock hours behind',
    },
  },
  {
    name: 'mail-before-its-slot-is-written-down',
    file: 'probe/runner/running-tests.ts',
    find: '    const began',
    replace: `    for (const { one, first } of firsts)
      this.#perform({ order: one.order, state: first.state }, first.effects.splice(0))
    const began`,
    why: 'A slot is written down before its mail is sent, so that it never runs twice.',
    caughtBy: deaths,
  },
  {
    name: 'trip-ends-before-its-result-is-kept',
    file: 'probe/runner/running-tests.ts',
    find: `    store.transaction((afterCommit) => {
      afterCommit`,
    replace: `    if (next.state.phase === 'over') journal.end(order.id, next.state.back !== null, this.#now().wallMs)
    store.transaction((afterCommit) => {
      afterCommit`,
    why: 'A test ends only when its result is in the spool.',
    caughtBy: deaths,
  },
  {
    name: 'result-kept-without-its-retest',
    file: 'probe/runner/running-tests.ts',
    find: `    store.transaction((afterCommit) => {
      afterCommit`,
    replace: `    ((work: (afterCommit: AfterCommit) => void) => work((action) => action()))((afterCommit) => {
      afterCommit`,
    why: 'A lost test and the re-test that it brings about are written down in one transaction.',
    caughtBy: deaths,
  },
]
