/** The tutorial on four booted hosts, with the dashboard's timings and an upgrade to a later version. */

import { fromDebian, laterVersion } from '../lab/regions/centers.ts'
import { bootedServer } from '../lab/regions/mail-servers.ts'
import { followTutorial } from '../lab/regions/tutorial.ts'

followTutorial({
  startCenter: fromDebian,
  startMailServer: bootedServer,
  namesDomainsLate: true,
  version: laterVersion,
  timings: { preset: 'quick' },
  withinMs: 900_000,
})
