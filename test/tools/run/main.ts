/** `.ci/run` and `npm run test:all`. Both go on after a failure, and fail if a test is skipped. */
import { existsSync } from 'node:fs'
import { install } from '../../installations/system/lab/install.ts'
import { ensureBuilt } from '../../support/built.ts'
import { asksForHelp, refuse } from '../../support/command-line.ts'
import { shareCompileCache } from '../../support/compile-cache.ts'
import { prepareDatabase } from '../../support/database/prepared.ts'
import { readChoice } from './choice.ts'
import { runJob, stopJobsOnSignals, wasInterrupted } from './job.ts'
import { inLanes } from './lanes.ts'
import { commands, gate, type Run } from './parts.ts'
import { Progress } from './progress.ts'
import { type Outcome, rerunOf, summaryOf } from './verdict.ts'

/** With more, the installations in the labs would use up the cores while they only wait. */
const waitingLanes = 3
/** For the checkout and the packages of a job of the nightly workflow. */
const setUpMinutes = 15
const thoroughGateMinutes = 150

const { isAll, isList, single, ofGate, ofNightly, isEverything } = readChoice(process.argv.slice(2))
const entry = isAll ? 'npm run test:all --' : '.ci/run'
const canInstall = process.getuid?.() === 0 && existsSync('/etc/debian_version')
const nameOf = (run: Pick<Run, 'part' | 'args'>) => [run.part, ...run.args].join(' ')

if (isList) {
  // The parts of the gate overlap, so the nightly workflow runs them as one job.
  const isOneJob = isAll && isEverything
  const jobs = (isOneJob ? ofNightly : [...ofGate, ...ofNightly]).map((run) => ({
    run: nameOf(run),
    minutes: run.minutes + setUpMinutes,
  }))
  console.log(JSON.stringify(isOneJob ? [{ run: 'gate', minutes: thoroughGateMinutes }, ...jobs] : jobs))
  process.exit(0)
}
if (isEverything && !canInstall)
  refuse('This needs root on Debian, for network namespaces and real mail servers. "npm test" does not.')
if (single !== undefined && asksForHelp(single.args)) {
  const { verdict } = await runJob({ command: [...commands[single.part], ...single.args], isLive: true })
  process.exit(verdict === 'failed' ? 1 : 0)
}

if (canInstall) install(ofGate.flatMap(({ packages = [] }) => packages))
shareCompileCache()
ensureBuilt()
process.env.TEST_NO_SKIPS = '1'
if (isAll) process.env.TEST_THOROUGH = '1'
stopJobsOnSignals()
await prepareDatabase()

if (single !== undefined) {
  const command = [...commands[single.part], ...single.args]
  using line = new Progress(1, {
    write: (text: string) => process.stdout.write(text),
    isTTY: false,
    columns: 0,
  })
  const { verdict } = await line.follow(nameOf(single), () => runJob({ command, isLive: true }))
  process.exit(verdict === 'failed' ? 1 : 0)
}

using progress = new Progress(ofGate.length + ofNightly.length)
const outcomes: Outcome[] = []
await inLanes(ofGate, waitingLanes, start)
for (const run of ofNightly) await start(run)
if (wasInterrupted()) process.exit(130)

// Alone, after all others, so that a busy machine does not decide twice.
for (const outcome of rerunOf(outcomes)) {
  const { verdict } = await attempt(outcome.repeat)
  if (verdict === 'passed') outcome.verdict = 'flaked'
}
const { lines, isPassed } = summaryOf(outcomes, (run) => `${entry} ${nameOf(run)}`)
console.log([`The run took ${progress.spent}.`, ...lines].join('\n'))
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
