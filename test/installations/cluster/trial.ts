/**
 * The installation of test/installations/kills on a Patroni cluster, which fails again and again while mail breaks and
 * recovers. The checks are those of test/installations/kills, and that alerts resume in time. main.ts starts this.
 */

import { mkdirSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { Random } from '../../sim/random.ts'
import { evaluate } from '../kills/checks.ts'
import { positive, report, say, seedOf } from '../kills/command.ts'
import { figuresOf } from '../kills/figures.ts'
import { run } from '../kills/run.ts'
import { directoryOf } from '../system/lab/lab.ts'
import { Failures } from './failures.ts'
import { options } from './options.ts'
import { drawFailures, lateRecoveries, recoveryFigures } from './recoveries.ts'
import { ClusterSite } from './site.ts'

const { values } = parseArgs({
  options: { ...options, run: { type: 'string', default: '' } },
})
const count = positive('failures', values.failures)
const seed = seedOf(values.seed)
const random = new Random(seed)
const directory = directoryOf(values.run)
mkdirSync(directory, { mode: 0o755 })

say(`seed ${seed}: npm run test:all -- cluster --failures ${count} --seed ${seed}`)
const site = new ClusterSite(values.run, directory)
const failures = new Failures(site, drawFailures(random.stream('failures'), count))
const ran = await run({
  directory,
  site,
  random,
  healthy: 2,
  monitorsEach: 2,
  hasLongOutage: false,
  // One request that hangs can add a minute to the end, which a short run cannot afford.
  ...(count >= 5 ? { breakable: 4, hasFaultyReceivers: true } : { breakable: 1, hasFaultyReceivers: false }),
  // main.ts ends everything in the lab's namespaces.
  signal: new AbortController().signal,
  strike: (world) => failures.strike(world),
})
const faults = [...evaluate(ran.history), ...lateRecoveries(failures.recoveries)]
const figures = {
  seed: String(seed),
  failures: recoveryFigures(failures.recoveries),
  ...figuresOf(ran, faults),
}
report({ directory, history: ran.history, faults, figures, isCompact: values.json })
process.exit(faults.length > 0 ? 1 : 0)
