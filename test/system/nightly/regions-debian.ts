/** The tutorial on three booted hosts, with the default timings and an upgrade to a later version. */
import { fromDebian, laterVersion } from '../lab/regions/centers.ts'
import { followTutorial } from '../lab/regions/tutorial.ts'

followTutorial({ startCenter: fromDebian, version: laterVersion, timings: {}, withinMs: 900_000 })
