/**
 * The system tests: install what is missing, start the lab, run the cases in this process, remove the lab.
 *
 *   node test/system/main.ts [--keep] [--core | part of the name of a case file …]
 *
 * Without names, all cases run, or with --core those of `.ci/run`, in two labs at once. A failed run, or one
 * with --keep, leaves its logs and mailboxes behind and prints where they are.
 */
import { globSync } from 'node:fs'
import { basename, join } from 'node:path'
import { run } from 'node:test'
import { spec } from 'node:test/reporters'
import { noteFailedFiles, refusesSkips } from '../support/ci-reporter.ts'
import { casePackages } from './lab/case-packages.ts'
import { setLab } from './lab/current.ts'
import { install } from './lab/install.ts'
import { kannelPackages } from './lab/kannel.ts'
import { directoryOf, Lab, removeLeftovers, removeRun } from './lab/lab.ts'
import { smsdPackages } from './lab/smsd.ts'
import { allLabs, coreLabs, runInTwoLabs } from './two-labs.ts'

const caseTimeoutMs = 15 * 60_000

const isNamed = (file: string, part: string): boolean =>
  part.endsWith('.ts') ? file === basename(part) : file.includes(part)

const started = performance.now()
const runId = String(process.pid)
const keep = process.argv.includes('--keep')
const chosen = process.argv.slice(2).filter((argument) => !['--keep', '--core'].includes(argument))
const labs = process.argv.includes('--core') ? coreLabs : allLabs
const names = chosen.length === 0 ? labs.flat() : chosen
const files = globSync(join(import.meta.dirname, 'cases/*.ts'))
  .filter((file) => names.some((part) => isNamed(basename(file), part)))
  .sort()

install([...kannelPackages, ...smsdPackages, ...files.flatMap((file) => casePackages[basename(file)] ?? [])])
removeLeftovers()
if (chosen.length === 0) process.exit(await runInTwoLabs(labs, keep ? ['--keep'] : []))
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.on(signal, () => end(1, `stopped by ${signal}`))
await startLab()

// In one process, so that the cases share the lab. The runner finishes once all of them have ended.
const tests = run({ files, isolation: 'none', timeout: caseTimeoutMs })
let verdict: Parameters<typeof end> = [1, 'system tests: the run ended without a summary']
tests.on('test:summary', ({ counts, success }) => {
  const { tests: total, passed, skipped } = counts
  const failed = total - passed - skipped
  const args = `system tests: ${passed} of ${total} passed, ${failed} failed, ${skipped} skipped`
  verdict = [success && total > 0 && !(refusesSkips && skipped > 0) ? 0 : 1, args]
})
// A failure outside the cases has no file of its own, so nothing is rerun for it.
tests.on('test:fail', ({ file = '' }) => noteFailedFiles(files.includes(file) ? [file] : ['unknown']))
const report = tests.compose(spec)
report.pipe(process.stdout)
// The reporter prints why tests failed after their summary.
report.on('end', () => end(verdict[0], `${verdict[1]}, ${elapsedSeconds()} s`))

async function startLab(): Promise<void> {
  removeRun(runId)
  try {
    const lab = new Lab(runId)
    await lab.start()
    setLab(lab)
    console.log(`lab: up after ${elapsedSeconds()} s in ${lab.directory}`)
  } catch (error) {
    console.error(error)
    noteFailedFiles(['unknown'])
    end(1, 'system tests: the lab did not start, no case was run')
  }
}

/** Stops everything, prints the last line, and exits. */
function end(status: 0 | 1, lastLine: string): never {
  const keepFiles = keep || status !== 0
  removeRun(runId, keepFiles)
  if (keepFiles) console.log(`lab: logs and mailboxes are kept in ${directoryOf(runId)}`)
  console.log(lastLine)
  process.exit(status)
}

function elapsedSeconds(): string {
  return ((performance.now() - started) / 1000).toFixed(1)
}
