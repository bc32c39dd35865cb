/**
 * Runs N seeds starting at S, each for Y years of one monitor, skipping healthy periods. Exits with 1 on any
 * violation, and prints each failing seed with the command that replays it.
 */

import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { readCommandLine } from '../support/command-line.ts'
import { seedAt } from './random.ts'
import { simulate } from './run.ts'
import { runShared } from './shared/main.ts'
import { addRun, emptyTotals, isError } from './totals.ts'

const usage = `Usage: npm run sim -- [--seeds N] [--years Y] [--seed S] [--no-outages] [--away] [--quick]
  [--lost] [--no-references] [--log] [--json]
       npm run sim -- --shared [--seeds N] [--years Y] [--seed S] [--quick] [--log]`
const { values } = readCommandLine(usage, {
  options: {
    seeds: { type: 'string', default: '20' },
    years: { type: 'string', default: '1' },
    seed: { type: 'string' },
    'no-outages': { type: 'boolean', default: false },
    away: { type: 'boolean', default: false },
    quick: { type: 'boolean', default: false },
    lost: { type: 'boolean', default: false },
    'no-references': { type: 'boolean', default: false },
    shared: { type: 'boolean', default: false },
    log: { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
  },
})

const seeds = whole('seeds', values.seeds)
const years = Number(values.years)
if (!(years > 0)) stop(`--years must be a number above 0, not ${values.years}`)
// Without --seed, pick a random one. It is printed so that the run can be repeated.
const first = values.seed === undefined ? randomBytes(6).readUIntBE(0, 6) : values.seed
const firstSeed = BigInt(first)
const commit = commitOf()
const weather = {
  outages: !values['no-outages'],
  away: values.away,
  quick: values.quick,
  lost: values.lost,
  noReferences: values['no-references'],
}
const flags = (['no-outages', 'away', 'quick', 'lost', 'no-references'] as const)
  .map((name) => (values[name] ? ` --${name}` : ''))
  .join('')
const totals = emptyTotals(firstSeed, commit)
const say = (line: string) => process.stderr.write(`${line}\n`)

if (!values.json)
  say(`seeds ${firstSeed} to ${seedAt(firstSeed, seeds - 1)}, ${years} years each, commit ${commit}`)
if (values.shared) {
  const options = { seed: firstSeed, years, quick: values.quick, ...(values.log && { log: say }) }
  process.exit(runShared(options, seeds, say) ? 0 : 1)
}
for (let index = 0; index < seeds; index++) {
  const seed = seedAt(firstSeed, index)
  const options = { seed, years, weather, ...(values.log ? { log: say } : {}) }
  const report = simulate(options)
  addRun(totals, report)
  for (const { kind, atMs, what } of report.violations.filter(isError)) {
    say(`seed ${seed}, commit ${commit}: ${kind} at ${new Date(atMs).toISOString()}: ${what}`)
    say(`  replay: npm run sim -- --seed ${seed} --seeds 1 --years ${years}${flags} --log`)
  }
}
process.stdout.write(`${JSON.stringify(totals, null, values.json ? 0 : 2)}\n`)
const { false_pages, missed, late, duplicate_pages, clock_bounds_wrong, intervals_wrong, other_violations } =
  totals
const { past_outages_missed } = totals
const faults =
  past_outages_missed +
  false_pages +
  missed +
  late +
  duplicate_pages +
  clock_bounds_wrong +
  intervals_wrong +
  other_violations
process.exitCode = faults === 0 ? 0 : 1

function whole(name: string, text: string): number {
  const number = Number(text)
  if (!Number.isInteger(number) || number < 1) stop(`--${name} must be a whole number above 0, not ${text}`)
  return number
}

function stop(why: string): never {
  process.stderr.write(`${why}\n`)
  process.exit(2)
}

function commitOf(): string {
  try {
    const git = (...args: string[]) =>
      execFileSync('git', args, { cwd: import.meta.dirname, encoding: 'utf8' }).trim()
    const played = ['common', 'coordinator', 'probe', 'responder'].map((part) => `../../${part}`)
    const changed = git('status', '--porcelain', '--', ...played, '.') === '' ? '' : ' with changes'
    return git('rev-parse', '--short', 'HEAD') + changed
  } catch {
    return 'unknown'
  }
}
