/**
 * The system tests: install what is missing, start the lab, run the cases in this process, remove the lab.
 *
 * A CASE is the name of a file in `cases` or `nightly`. A failed run, or one with --keep, leaves its logs and
 * mailboxes behind and prints where they are.
 */
import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { run } from 'node:test'
import { spec } from 'node:test/reporters'
import { noteFailed, refusesSkips } from '../../support/ci-reporter.ts'
import { readCommandLine } from '../../support/command-line.ts'
import { isSilenceLine } from '../../support/safety-net.ts'
import { packagesOfCases } from './lab/case-packages.ts'
import { setLab } from './lab/current.ts'
import { install } from './lab/install.ts'
import { directoryOf, Lab, removeLeftovers, removeRun } from './lab/lab.ts'

const caseTimeoutMs = 30 * 60_000

const started = performance.now()
const runId = String(process.pid)
const usage = 'Usage: .ci/run system [--keep] CASE…'
const { values, positionals } = readCommandLine(usage, {
  options: { keep: { type: 'boolean' } },
  allowPositionals: true,
})
const names = positionals.map((name) => basename(name, '.ts'))
const known = new Map(
  globSync(join(import.meta.dirname, '{cases,nightly}/*.ts')).map((file) => [basename(file, '.ts'), file]),
)
const files = names.flatMap((name) => known.get(name) ?? [])
if (files.length === 0 || files.length < names.length) {
  console.error(`Name one or more of these cases: ${[...known.keys()].sort().join(', ')}`)
  process.exit(2)
}

install(packagesOfCases(names))
removeLeftovers()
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
const failedFiles: string[] = []
tests.on('test:fail', ({ file = '' }) => failedFiles.push(file))
const report = tests.compose(spec)
report.pipe(process.stdout)
// The reporter prints why tests failed after their summary.
report.on('end', () => {
  const silences = globSync(join(directoryOf(runId), 'log/**/*coordinator*.log'))
    .flatMap((file) => readFileSync(file, 'utf8').split('\n'))
    .filter(isSilenceLine)
  if (silences.length > 0) end(1, silences.join('\n'))
  // A test that a helper defines does not name its case.
  if (failedFiles.every((file) => files.includes(file)))
    noteFailed(failedFiles.map((file) => basename(file, '.ts')))
  end(verdict[0], `${verdict[1]}, ${elapsedSeconds()} s`)
})

async function startLab(): Promise<void> {
  removeRun(runId)
  try {
    const lab = new Lab(runId)
    await lab.start()
    setLab(lab)
    console.log(`lab: up after ${elapsedSeconds()} s in ${lab.directory}`)
  } catch (error) {
    console.error(error)
    end(1, 'system tests: the lab did not start, no case was run')
  }
}

/** Stops everything, prints the last line, and exits. */
function end(status: 0 | 1, lastLine: string): never {
  const keepFiles = values.keep === true || status !== 0
  removeRun(runId, keepFiles)
  if (keepFiles) console.log(`lab: logs and mailboxes are kept in ${directoryOf(runId)}`)
  console.log(lastLine)
  process.exit(status)
}

function elapsedSeconds(): string {
  return ((performance.now() - started) / 1000).toFixed(1)
}
