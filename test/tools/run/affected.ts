/** Which runs a change of some files could affect. */
import { basename, matchesGlob } from 'node:path'
import type { Run } from './parts.ts'

/** A part, and perhaps one of its arguments: `system` is every lab, and `system package` is that lab. */
type Name = string
type Named = Pick<Run, 'part' | 'args'>

const inBrowser = ['vitest --project=browser', 'vitest --project=nightly']
const withDashboard = ['one-host', 'wizard', 'regions', 'regions-debian', 'package'].map(
  (name) => `system ${name}`,
)

/**
 * The first row that matches a file counts. A file without a row affects every run: most runs start a whole
 * installation, so that is true of the coordinator, the probe, the responder and the shared test helpers.
 */
export const rows: readonly [pattern: string, affects: (file: string) => Name[]][] = [
  // Tests follow the commands of these guides.
  ['docs/start/**', () => ['vitest', ...withDashboard, 'deb']],
  ['docs/operation/network.md', () => ['vitest', 'system package', 'deb']],
  ['docs/providers/other-monitors.md', () => ['system other-monitors']],
  ['{docs/**,*.md}', () => ['vitest']],
  // Tests of many parts import the dashboard's plain modules.
  ['coordinator/web/**/*.{tsx,css}', () => ['vitest', ...withDashboard, 'bench', 'deb', 'compose']],
  ['test/e2e/**', () => inBrowser],
  ['test/flow/**/*.nightly.test.ts', () => ['vitest --project=nightly']],
  ['test/{unit,scenarios,flow}/**', () => ['vitest --project=sim', 'vitest --project=slow', 'mutants']],
  ['test/installations/system/{cases,nightly}/*.ts', (file) => [`system ${basename(file, '.ts')}`]],
  ['test/installations/upgrade/**', () => ['upgrade', 'bench', 'vitest']],
  ['test/installations/{kills,cluster}/**', () => ['kills', 'cluster', 'vitest --project=sim']],
  ['test/*/{alert-rules,compose,mutants}/**', (file) => file.split('/').slice(2, 3)],
]

/** `npm test` has the type check and the linter, so it is always among them. */
export function affectedBy<T extends Named>(files: readonly string[], runs: readonly T[]): T[] {
  const names = ['test']
  for (const file of files) {
    const affects = rows.find(([pattern]) => matchesGlob(file, pattern))?.[1]
    if (affects === undefined) return [...runs]
    names.push(...affects(file), ...(file.endsWith('.sh') ? ['shell'] : []))
  }
  return runs.filter((run) => names.some((name) => isNamedBy(name, run)))
}

export function isNamedBy(name: Name, run: Named): boolean {
  const [part, argument] = name.split(' ')
  return part === run.part && (argument === undefined || run.args.includes(argument))
}
