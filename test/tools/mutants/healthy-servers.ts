/** Mutations of the rules that keep restarts, greylisting and faults of our own host from causing alerts. */
import type { Mutant } from './mutant.ts'

const story = (test: string) => ({ file: 'test/scenarios/evaluation-transcripts.test.ts', test })
const probe = (test: string) => ({ file: 'test/unit/probe/own-network.test.ts', test })

export const healthyServerMutants: Mutant[] = [
  {
    name: 'timeout-skips-the-re-test',
    file: 'coordinator/core/evaluation/lasting.ts',
    find: 'Math.min(holdS, retestS)',
    replace: '0',
    why: 'A reboot outlasts the timeout of a service check.',
    caughtBy: story('retest > checks that time out during a reboot do not outvote the re-test'),
  },
  {
    name: 'greylisting-not-held',
    file: 'coordinator/core/evaluation/lasting.ts',
    find: ': greylistingHoldMs(test)',
    replace: ': 0',
    why: 'Greylisting is no outage.',
    caughtBy: story('greylisting > a service check waits out greylisting'),
  },
  {
    name: 'greylisting-unconfirmed',
    file: 'coordinator/core/evaluation/confirmation.ts',
    find: 'roundMs(rules) + waitMs,',
    replace: 'roundMs(rules),',
    why: 'The votes are not overdue while greylisting is waited out.',
    caughtBy: story('greylisting > a service check waits out greylisting'),
  },
  {
    name: 'greylisting-held-too-long',
    file: 'coordinator/core/evaluation/greylisting.ts',
    find: '18 * minuteMs',
    replace: '20 * minuteMs',
    why: 'A deferral of 20 minutes is an outage.',
    caughtBy: story('greylisting > a deferral of 20 minutes is an outage'),
  },
  {
    name: 'new-sender-gets-no-time',
    file: 'coordinator/core/evaluation/presence.ts',
    find: 'admittedByMs(location), ',
    replace: '',
    why: 'A new location is greylisted at first.',
    caughtBy: story('greylisting > so do locations that are new to the server'),
  },
  {
    name: 'control-look-up-clears-nothing',
    file: 'coordinator/core/evaluation/self-checks/table.ts',
    find: "test.network_ok ? 'unknown' : 'broken'",
    replace: "'broken'",
    why: 'Two servers can fail together.',
    caughtBy: story('own-network > one host sees all its servers fail'),
  },
  {
    name: 'returned-uplink-counts',
    file: 'probe/control-lookups.ts',
    find: ' && this.#worksSinceMs <= sinceMs',
    replace: '',
    why: 'A look-up that works now does not clear an earlier failure.',
    caughtBy: probe('a test during which the uplink returns does not count, but the next one does'),
  },
  {
    name: 'private-target-needs-internet',
    file: 'probe/runner/network-failure.ts',
    find: 'if (!dependsOnUplink(ending)) return ending',
    replace: '',
    why: 'A site without internet must get its alerts.',
    caughtBy: probe('a silent private address, with the control look-up ETIMEOUT, is unreachable'),
  },
  {
    name: 'state-stays-in-the-future',
    file: 'coordinator/core/evaluation/evaluate.ts',
    find: 'afterClockSetBack(stored, nowMs)',
    replace: 'stored',
    why: 'After the clock is set back, new tests must count.',
    caughtBy: {
      file: 'test/flow/operations/clock-step.test.ts',
      test: 'the schedule goes on, the escalation does not wait an hour, and the incident can end',
    },
  },
]
