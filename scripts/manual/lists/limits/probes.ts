import { amount } from '../../../../coordinator/core/text/numbers.ts'
import { connectionsMaxDefault, connectionsPerAddressMaxDefault } from '../../../../probe/inbox/smtp.ts'
import { spoolBytesMax, spoolRowsMax } from '../../../../probe/link/spool.ts'
import { testsOfMonitorMax } from '../../../../probe/schedule/scheduler.ts'
import { testsMaxUsual, testsPerMonitorInOutage } from '../../../../probe/schedule/tester-parts.ts'
import { bytes } from './bytes.ts'
import { limitTable } from './tables.ts'

export const render = (): string =>
  limitTable([
    [
      'running tests',
      `${testsPerMonitorInOutage} for each assigned monitor, and at least ${amount(testsMaxUsual)}`,
      'a test of the customer with the most ends as `not_run`, which is no failure',
    ],
    ['running tests of one monitor', testsOfMonitorMax, 'the next test is not run'],
    [
      'results and other records that wait for a coordinator',
      `${amount(spoolRowsMax)}, or ${bytes(spoolBytesMax)}`,
      'other records are dropped first, and then the oldest results of the customer with the most',
    ],
    [
      'connections to the SMTP inbox',
      `${connectionsMaxDefault}, and ${connectionsPerAddressMaxDefault} from one address`,
      'the sender has to try again later',
    ],
  ])
