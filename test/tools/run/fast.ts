/** `npm test`: the checks and the fast tests. `npm test -- FILE…` runs only those files, of any level. */
import { noteFailed } from '../../support/ci-reporter.ts'
import { passesChecks } from './checks.ts'
import { runJob, stopJobsOnSignals, wasInterrupted } from './job.ts'
import { fastProjects } from './parts.ts'

const args = process.argv.slice(2)

function fail(command: readonly string[]): never {
  if (!wasInterrupted()) console.error(`To repeat what failed: ${command.join(' ')}`)
  process.exit(1)
}

stopJobsOnSignals()
if (args.length === 0 && !(await passesChecks())) fail(['npm run check'])
const chosen = args.length > 0 ? args : fastProjects
const { verdict, failed } = await runJob({ command: ['vitest', 'run', ...chosen], isLive: true })
if (verdict !== 'passed') {
  noteFailed(failed)
  fail(['npm test --', ...(failed.length > 0 ? failed : chosen)])
}
