/** A fault stands for an UNCONFIRMED only while it really tells the operator the same. */
import type { Mutant } from './mutant.ts'

const file = 'test/flow/warnings/fault-cover.slow.test.ts'
const unexplained = {
  file,
  test: 'a monitor that it does not explain is reported, and the safety net accepts it for no other',
}

export const faultCoverMutants: Mutant[] = [
  {
    name: 'muted-fault-covers',
    file: 'coordinator/store/warnings/covered.ts',
    find: ' and f.muted_at is null',
    replace: '',
    why: 'A muted fault tells nobody anything.',
    caughtBy: { file, test: 'a muted fault covers nothing, and sends no end' },
  },
  {
    name: 'fault-covers-any-test',
    file: 'coordinator/core/warnings/cover.ts',
    find: 'return impairments.length === 0 ||',
    replace: 'return impairments.length >= 0 ||',
    why: 'A failing inbox does not explain why an IMAP check has no result.',
    caughtBy: unexplained,
  },
  {
    name: 'safety-net-ignores-cover',
    file: 'coordinator/store/safety-net/messages.ts',
    find: 'where i.covered_by is not null and',
    replace: 'where false and',
    why: 'The operator has been told about the monitors that a fault covers.',
    caughtBy: unexplained,
  },
  {
    name: 'acknowledgement-outlives-its-cause',
    file: 'coordinator/store/incidents/unconfirmed.ts',
    find: 'if (seen !== null) await withdrawAsOperator',
    replace: 'if (seen === undefined) await withdrawAsOperator',
    why: 'An acknowledged fault must not delay the alert about a server that dies later.',
    caughtBy: {
      file: 'test/flow/alerting/acknowledged-cause.slow.test.ts',
      test: 'after acknowledging a fault, a dead server is alerted at the usual time',
    },
  },
]
