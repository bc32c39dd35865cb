/**
 * `.ci/run [PART [ARGUMENT…]]` and `npm run test:all [-- PART [ARGUMENT…]]`. Both go on after a failure, and
 * fail if a test is skipped. `--all --list` prints the jobs of the nightly workflow.
 */
import { existsSync } from 'node:fs'
import { ensureBuilt } from '../support/built.ts'
import { shareCompileCache } from '../support/compile-cache.ts'
import { prepareDatabase } from '../support/database/prepared.ts'
import { install } from '../system/lab/install.ts'
import { runJob, stopJobsOnSignals, wasInterrupted } from './job.ts'
import { inLanes } from './lanes.ts'
import { commands, gate, nightly, type Part, type Run } from './parts.ts'
import { Progress } from './progress.ts'
import { type Outcome, rerunOf, summaryOf } from './verdict.ts'

/** With more, the installations in the labs would use up the cores while they only wait. */
const waitingLanes = 2
/** For the checkout and the packages of a job of the nightly workflow. */
const setUpMinutes = 15

const isAll = process.argv[2] === '--all'
const [part, ...args] = process.argv.slice(isAll ? 3 : 2)
const entry = isAll ? 'npm run test:all --' : '.ci/run'
const canInstall = process.getuid?.() === 0 && existsSync('/etc/debian_version')
const nameOf = (run: Pick<Run, 'part' | 'args'>) => [run.part, ...run.args].join(' ')
const isPart = (name: string): name is Part => Object.hasOwn(commands, name)

if (part === '--list') {
  const jobs = nightly.map((run) => ({ run: nameOf(run), minutes: run.minutes + setUpMinutes }))
  console.log(JSON.stringify(jobs))
  process.exit(0)
}
if (part !== undefined && !isPart(part))
  refuse(`There is no part ${part}. There are: ${Object.keys(commands).join(', ')}`)
if (part === undefined && !canInstall)
  refuse('This needs root on Debian, for network namespaces and real mail servers. "npm test" does not.')

const isChosen = (run: Run) => args.length === 0 && (part === undefined || run.part === part)
const overlapped = gate.filter(isChosen)
const alone = isAll ? nightly.filter(isChosen) : []
if (args.length + overlapped.length + alone.length === 0)
  refuse(`The gate has no ${part}. Run: npm run test:all -- ${part}`)

if (canInstall) install(overlapped.flatMap(({ packages = [] }) => packages))
shareCompileCache()
ensureBuilt()
process.env.TEST_NO_SKIPS = '1'
stopJobsOnSignals()
await prepareDatabase()

if (part !== undefined && args.length > 0) {
  const { verdict } = await runJob({ command: [...commands[part], ...args], isLive: true })
  process.exit(verdict === 'failed' ? 1 : 0)
}

using progress = new Progress(overlapped.length + alone.length)
const outcomes: Outcome[] = []
await inLanes(overlapped, waitingLanes, start)
for (const run of alone) await start(run)
if (wasInterrupted()) process.exit(130)

// Alone, after all others, so that a busy machine does not decide twice.
for (const outcome of rerunOf(outcomes)) {
  const { verdict } = await attempt(outcome.repeat)
  if (verdict === 'passed') outcome.verdict = 'flaked'
}
const { lines, isPassed } = summaryOf(outcomes, (run) => `${entry} ${nameOf(run)}`)
console.log([`The run took ${progress.elapsed}.`, ...lines].join('\n'))
process.exitCode = isPassed && !wasInterrupted() ? 0 : 1

function attempt(run: Run) {
  const command = [...commands[run.part], ...run.args]
  return progress.follow(nameOf(run), () => runJob({ command, minutes: run.minutes }))
}

async function start(run: Run): Promise<void> {
  if (wasInterrupted()) return
  const { verdict, failed, output } = await attempt(run)
  // What has timed out may not have got to its other tests.
  const repeat = verdict === 'failed' && failed.length > 0 ? { ...run, args: failed } : run
  outcomes.push({ verdict, repeat, output, mayRerun: gate.includes(run) })
}

function refuse(message: string): never {
  console.error(message)
  process.exit(2)
}
