/** The tutorial with short timings. nightly/regions-debian.ts has the defaults and a real upgrade. */

import { version } from '../../../../coordinator/helpers/version.ts'
import { fromNpm } from '../lab/regions/centers.ts'
import { labServer } from '../lab/regions/mail-servers.ts'
import { followTutorial } from '../lab/regions/tutorial.ts'

const timings = {
  // A probe joins only if its relay's cap has room for the monitor.
  period_s: 120,
  open_period_s: 30,
  timeout_s: 20,
  slow_s: 15,
  retest_wait_s: 2,
  hard_confirm_s: 3,
}

followTutorial({
  startCenter: fromNpm,
  startMailServer: labServer,
  namesDomainsLate: false,
  version,
  timings,
  withinMs: 180_000,
})
