/** `npm run check`: the type checks and the linter. */
import { runJob, stopJobsOnSignals } from './job.ts'
import { Progress } from './progress.ts'

/** The checks run side by side. Further threads of the compiler would each work out the same types again. */
const tsc = ['tsc', '--noEmit', '--singleThreaded']
/** The compiler is written in Go, and keeps nearly all that it allocates, so collecting often is wasted. */
const env = { GOGC: '400' }

const generate = ['node', 'scripts/api-types.ts']
const typeChecks = {
  types: tsc,
  'types of the dashboard': [...tsc, '-p', 'coordinator/web'],
}

export async function passesChecks(): Promise<boolean> {
  using progress = new Progress(Object.keys(typeChecks).length + 2)
  const run = (name: string, command: string[]) => progress.follow(name, () => runJob({ command, env }))
  // The linter does not read the generated types, so it need not wait for them.
  const linted = run('lint', ['biome', 'check'])
  const generated = await run('types of the API', generate)
  const endings = await Promise.all([
    linted,
    ...Object.entries(typeChecks).map(([name, command]) => run(name, command)),
  ])
  return [generated, ...endings].every(({ verdict }) => verdict === 'passed')
}

if (import.meta.main) {
  stopJobsOnSignals()
  process.exitCode = (await passesChecks()) ? 0 : 1
}
