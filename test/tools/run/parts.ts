/** What the gate and `npm run test:all` consist of. Within a part, a test's folder or name decides. */
import { globSync } from 'node:fs'
import { basename } from 'node:path'
import { packagesOfCases } from '../../installations/system/lab/case-packages.ts'
import type { Wanted } from '../../installations/system/lab/install.ts'
import { checkout } from '../../support/checkout.ts'
import { releases } from '../../support/released.ts'

/** `.ci/run PART ARGUMENT…` appends the arguments to the part's command. */
export const commands = {
  test: ['npm', 'test', '--'],
  vitest: ['vitest', 'run'],
  shell: ['node', 'scripts/check-shell.ts'],
  system: ['node', 'test/installations/system/main.ts'],
  upgrade: ['node', 'test/installations/upgrade/main.ts'],
  bench: ['node', 'test/tools/bench/main.ts'],
  'alert-rules': ['node', 'test/tools/alert-rules/main.ts'],
  sim: ['node', 'test/sim/main.ts'],
  kills: ['node', 'test/installations/kills/main.ts'],
  cluster: ['node', 'test/installations/cluster/main.ts'],
  deb: ['node', 'test/installations/deb/main.ts'],
  mutants: ['node', 'test/tools/mutants/main.ts'],
  compose: ['node', 'test/installations/compose/main.ts'],
} as const

export type Part = keyof typeof commands

export type Run = {
  part: Part
  args: readonly string[]
  /** It counts as hung after this time. */
  minutes: number
  /** It keeps two cores busy. The others mostly wait for mail and timers. */
  isBusy?: boolean
  /** Debian's packages, which must be there before any lab starts. */
  packages?: readonly Wanted[]
}

const casesIn = (folder: string): string[] =>
  globSync(`test/installations/system/${folder}/*.ts`, { cwd: checkout })
    .map((file) => basename(file, '.ts'))
    .sort()

/** With the checks, these are `npm test`. */
export const fastProjects = ['--project=pure', '--project=flow']

const versions = Object.keys(releases)

/**
 * The cases of a line share a lab, and run in this order. The longest come first: started late, they would keep
 * the gate waiting while the cores are idle. Any other case gets a lab of its own.
 */
const labs = [
  ['regions'],
  ['probe-link', 'refusals', 'round-trips'],
  ['package'],
  ['responder-hosting'],
  ['survival'],
  ['one-host'],
  ['domains', 'smtp-alerts', 'sms-replies'],
  ['outages'],
  ['install-responder'],
  ['forwards'],
  ['services'],
  ['doctor', 'gateways', 'polite-client', 'probe-orders', 'responder-exim', 'responder-units'],
  ['event-sink', 'imail'],
]
const ownLabs = casesIn('cases').flatMap((name) => (labs.flat().includes(name) ? [] : [[name]]))

/** Several run at once, and start in this order. */
export const gate: readonly Run[] = [
  { part: 'test', args: [], minutes: 60, isBusy: true },
  // Many of these files mostly wait, so more workers than cores save minutes.
  { part: 'vitest', args: ['--project=browser', '--maxWorkers=3'], minutes: 60, isBusy: true },
  { part: 'vitest', args: ['--project=slow', '--maxWorkers=4'], minutes: 60, isBusy: true },
  { part: 'upgrade', args: versions.slice(-1), minutes: 20 },
  ...[...labs, ...ownLabs].map(
    (args): Run => ({ part: 'system', args, minutes: 30, packages: packagesOfCases(args) }),
  ),
  // It fills the cores while the last slow files wait.
  { part: 'vitest', args: ['--project=sim'], minutes: 30 },
  { part: 'shell', args: [], minutes: 10, packages: [['shellcheck', '/usr/bin/shellcheck']] },
]

const years = ['--years', '0.25']

/**
 * What needs real timings, large packages, Docker or hours, and further variants. They run one at a time, with
 * random seeds.
 */
export const nightly: readonly Run[] = [
  { part: 'upgrade', args: versions.slice(0, -1), minutes: 20 },
  { part: 'vitest', args: ['--project=nightly'], minutes: 30 },
  { part: 'alert-rules', args: [], minutes: 5 },
  { part: 'sim', args: ['--seeds', '10', ...years], minutes: 10 },
  { part: 'sim', args: ['--seeds', '20', ...years, '--no-outages'], minutes: 10 },
  { part: 'sim', args: ['--seeds', '10', ...years, '--away'], minutes: 10 },
  { part: 'sim', args: ['--seeds', '20', ...years, '--away', '--quick'], minutes: 10 },
  { part: 'sim', args: ['--seeds', '40', ...years, '--shared'], minutes: 10 },
  { part: 'sim', args: ['--seeds', '40', ...years, '--shared', '--quick'], minutes: 10 },
  { part: 'kills', args: ['--kills', '20', '--monitors', '20'], minutes: 15 },
  { part: 'cluster', args: ['--failures', '1'], minutes: 15 },
  ...casesIn('nightly').map((name): Run => ({ part: 'system', args: [name], minutes: 50 })),
  { part: 'bench', args: ['--tiny'], minutes: 60 },
  { part: 'bench', args: ['year'], minutes: 30 },
  { part: 'bench', args: ['--tiny', 'soak', 'worst-day-holding'], minutes: 30 },
  { part: 'deb', args: [], minutes: 45 },
  { part: 'deb', args: ['mail-servers', 'responder-upgrade'], minutes: 45 },
  { part: 'mutants', args: [], minutes: 120 },
  { part: 'compose', args: [], minutes: 45 },
]
