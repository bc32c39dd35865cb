/** Which runs a change of some files could affect. */
import { basename, matchesGlob } from 'node:path'
import type { Run } from './parts.ts'

/** The start of a run's name, in whole words: `system` is every lab, and `system package` is that lab. */
type Start = string

const withDashboard = ['one-host', 'wizard', 'regions', 'regions-debian', 'package'].map(
  (name) => `system ${name}`,
)

/**
 * The first row that matches a file counts. A file without a row affects every run: most runs start a whole
 * installation, so that is true of the coordinator, the probe, the responder and the shared test helpers.
 */
export const rows: readonly [pattern: string, affects: (file: string) => Start[]][] = [
  // Tests follow the commands of these guides.
  ['docs/getting-started/**', () => ['vitest', ...withDashboard, 'deb']],
  ['docs/guides/reverse-proxy.md', () => ['vitest', 'system package', 'deb']],
  ['docs/guides/other-monitors.md', () => ['system other-monitors']],
  ['{docs/**,*.md}', () => ['vitest']],
  ['coordinator/web/**', () => ['vitest --project=browser', ...withDashboard, 'bench', 'deb', 'compose']],
  ['test/e2e/**', () => ['vitest --project=browser']],
  ['test/{unit,scenarios,flow}/**', () => ['vitest --project=sim', 'vitest --project=slow', 'mutants']],
  ['test/system/{cases,nightly}/*.ts', (file) => [`system ${basename(file, '.ts')}`]],
  ['test/upgrade/**', () => ['upgrade', 'bench']],
  ['test/{kills,cluster}/**', () => ['kills', 'cluster', 'vitest --project=sim']],
  ['test/{alert-rules,compose,mutants}/**', (file) => file.split('/').slice(1, 2)],
]

/** `npm test` has the type check and the linter, so it is always among them. */
export function affectedBy<T extends Pick<Run, 'part' | 'args'>>(
  files: readonly string[],
  runs: readonly T[],
): T[] {
  const starts = ['test']
  for (const file of files) {
    const affects = rows.find(([pattern]) => matchesGlob(file, pattern))?.[1]
    if (affects === undefined) return [...runs]
    starts.push(...affects(file), ...(file.endsWith('.sh') ? ['shell'] : []))
  }
  return runs.filter(({ part, args }) =>
    starts.some((start) => `${part} ${args.join(' ')} `.startsWith(`${start} `)),
  )
}
