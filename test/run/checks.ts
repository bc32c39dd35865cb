/** `npm run check`: the type checks and the linter. */
import { runJob, stopJobsOnSignals } from './job.ts'
import { Progress } from './progress.ts'

/** The checks run side by side. Further threads of the compiler would each work out the same types again. */
const tsc = ['tsc', '--noEmit', '--singleThreaded']
/** The compiler is written in Go, and keeps nearly all that it allocates, so collecting often is wasted. */
const env = { GOGC: '400' }

const generate = ['node', 'scripts/api-types.ts']
const checks = {
  types: tsc,
  'types of the dashboard': [...tsc, '-p', 'coordinator/web'],
  lint: ['biome', 'check'],
}

export async function passesChecks(): Promise<boolean> {
  using progress = new Progress(Object.keys(checks).length + 1)
  const generated = await progress.follow('types of the API', () => runJob({ command: generate }))
  const endings = await Promise.all(
    Object.entries(checks).map(([name, command]) => progress.follow(name, () => runJob({ command, env }))),
  )
  return [generated, ...endings].every(({ verdict }) => verdict === 'passed')
}

if (import.meta.main) {
  stopJobsOnSignals()
  process.exitCode = (await passesChecks()) ? 0 : 1
}
