/**
 * Runs tests in a temporary copy of the tree. The project's files stay unchanged, and node_modules is only
 * linked.
 *
 *  copy ─► mutate ─► vitest, the named tests only ─► each test's outcome
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { copyCheckout } from '../../support/checkout.ts'
import { patienceMs } from '../../support/patience.ts'
import { type Mutant, mutated } from './mutant.ts'

/** Longer than the time limit of a test, so a longer run is considered hung. */
const runMsMax = 6 * patienceMs

export type Named = Mutant['caughtBy']
export type Fate =
  | { kind: 'passed' }
  | { kind: 'failed'; message: string }
  /** The test did not run: its file does not load, or the test has another name. */
  | { kind: 'absent'; message: string }
  | { kind: 'hung' }

/** Runs the named tests in a fresh copy, with the mutation if there is one. */
export async function tryTests(named: readonly Named[], mutant: Mutant | null): Promise<Fate[]> {
  const directory = await mkdtemp(join(tmpdir(), 'mailscout-mutant-'))
  try {
    copyCheckout(directory)
    if (mutant !== null) {
      const file = join(directory, mutant.file)
      await writeFile(file, mutated(mutant, await readFile(file, 'utf8')))
    }
    return await runTests(directory, named)
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

type Report = { testResults: { name: string; message: string; assertionResults: Assertion[] }[] }
type Assertion = { ancestorTitles: string[]; title: string; status: string; failureMessages: string[] }

async function runTests(directory: string, named: readonly Named[]): Promise<Fate[]> {
  const reportFile = join(directory, 'report.json')
  const files = [...new Set(named.map(({ file }) => file))]
  const pattern = `^(${[...new Set(named.map(({ test }) => RegExp.escape(test)))].join('|')})$`
  const reporting = [
    '--reporter=json',
    `--outputFile=${reportFile}`,
    '--maxWorkers=1',
    '--no-cache',
    '--no-fsModuleCache',
  ]
  const words = await vitest(directory, ['run', ...files, '-t', pattern, ...reporting])
  if (words === null) return named.map(() => ({ kind: 'hung' }))
  const text = await readFile(reportFile, 'utf8').catch(() => null)
  if (text === null) return named.map(() => ({ kind: 'absent', message: words }))
  return named.map((test) => fateOf(test, directory, JSON.parse(text) as Report))
}

function fateOf({ file, test }: Named, directory: string, { testResults }: Report): Fate {
  const result = testResults.find(({ name }) => relative(directory, name) === file)
  const found = result?.assertionResults.find(
    ({ ancestorTitles, title }) => [...ancestorTitles, title].join(' > ') === test,
  )
  if (found?.status === 'passed') return { kind: 'passed' }
  if (found?.status === 'failed') return { kind: 'failed', message: found.failureMessages.join('\n') }
  return { kind: 'absent', message: result?.message || 'no test of this file has that name' }
}

const running = new Set<ChildProcess>()

/** Kills everything that is running, workers included. */
export function stopTrials(): void {
  for (const child of running) killGroup(child)
}

const killGroup = ({ pid }: ChildProcess): boolean => pid !== undefined && process.kill(-pid, 'SIGKILL')

/** Returns vitest's output whatever its exit status, or null if it had to be killed. */
async function vitest(directory: string, text: string[]): Promise<string | null> {
  const program = join(directory, 'node_modules/vitest/vitest.mjs')
  // In its own process group, because a worker in an endless loop outlives vitest.
  const child = spawn(process.execPath, [program, ...text], {
    cwd: directory,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  running.add(child)
  let said = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (piece: string) => (said += piece))
  let hung = false
  const limit = setTimeout(() => {
    hung = true
    killGroup(child)
  }, runMsMax)
  try {
    await new Promise((ended, failed) => child.once('close', ended).once('error', failed))
  } finally {
    clearTimeout(limit)
    running.delete(child)
  }
  return hung ? null : said
}
