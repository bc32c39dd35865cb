/**
 * `npm run bench [-- OPTION… ROW…]`: reports each figure as a ratio to a baseline or peer from the same run. It
 * goes on after a row that cannot run.
 */
import { join } from 'node:path'
import { noteFailed } from '../../support/ci-reporter.ts'
import { readCommandLine, refuse } from '../../support/command-line.ts'
import { runFolder } from '../../support/once-per-run.ts'
import { runJob, stopJobsOnSignals, wasInterrupted } from '../run/job.ts'
import { rowFolder } from './leftovers.ts'
import { benches, onlyWhenNamed, usual } from './rows.ts'

const usage = `Usage: npm run bench -- [OPTION…] [ROW…]

Without a ROW, it measures all the usual rows, which takes up to three hours.

  --json            prints one object for each row
  --tiny            only checks that the rows run, on very little data
  --keep            keeps the logs of a row that runs in a lab
  --statements      also lists the costliest SQL statements of an outage

The usual rows: ${Object.keys(usual).join(', ')}

Only when named: ${Object.keys(onlyWhenNamed).join(', ')}`

const flag = { type: 'boolean' } as const
const { values, positionals } = readCommandLine(usage, {
  options: { json: flag, tiny: flag, keep: flag, statements: flag },
  allowPositionals: true,
})
const unknown = positionals.filter((name) => !Object.hasOwn(benches, name))
if (unknown.length > 0) refuse(`No row is called ${unknown.join(', ')}.`, usage)

/** So that a row that hangs is named, and the others still run. */
const tinyMinutesMax = 10
const flags = Object.keys(values).map((name) => `--${name}`)
const failed: string[] = []

stopJobsOnSignals()
// So that the rows share one packed package.
runFolder()
for (const name of new Set(positionals.length > 0 ? positionals : Object.keys(usual))) {
  await measure(name)
  if (wasInterrupted()) process.exit(130)
}
if (failed.length > 0) {
  noteFailed([...flags, ...failed])
  console.error(`These rows could not run: ${failed.join(', ')}`)
  process.exitCode = 1
}

/** In its own process, so that no row pays for the heap or the timers that an earlier one has left. */
async function measure(name: string): Promise<void> {
  await using folder = rowFolder()
  const { verdict } = await runJob({
    command: [process.execPath, join(import.meta.dirname, 'row.ts'), ...flags, name],
    env: { TMPDIR: folder.path },
    isLive: true,
    ...(values.tiny && { minutes: tinyMinutesMax }),
  })
  if (verdict === 'timed out') console.error(`${name}: no end after ${tinyMinutesMax} minutes`)
  if (verdict !== 'passed') failed.push(name)
}
