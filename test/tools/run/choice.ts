/** What the command line of `.ci/run` and `npm run test:all` asks for. */
import { statSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import { checkout } from '../../support/checkout.ts'
import { readCommandLine, refuse } from '../../support/command-line.ts'
import { affectedBy } from './affected.ts'
import { commands, gate, nightly, type Part, type Run } from './parts.ts'

const usage = `Usage: .ci/run [PART [ARGUMENT…]]
       npm run test:all [-- PART [ARGUMENT…]]
       npm run test:all -- --affected FILE…
       npm run test:all -- --list [PART | --affected FILE…]

Without arguments, .ci/run runs the gate. test:all runs the gate with more seeds and variants, and then the
nightly tests.

  PART        only that part, with these arguments: ${Object.keys(commands).join(', ')}
  gate        only the parts of the gate
  --affected  only what a change of these files could affect
  --list      prints the runs as JSON, and starts none`

export type Choice = {
  isAll: boolean
  isList: boolean
  /** A part with arguments of the user's own. */
  single?: Pick<Run, 'part' | 'args'>
  ofGate: readonly Run[]
  ofNightly: readonly Run[]
  isEverything: boolean
}

const isPart = (name: string): name is Part => Object.hasOwn(commands, name)

export function readChoice(words: readonly string[]): Choice {
  const isAll = words[0] === '--all'
  const [first = '-', ...args] = words.slice(isAll ? 1 : 0)
  const none = { isAll, isList: false, ofGate: [], ofNightly: [], isEverything: false }
  // What follows a part belongs to that part.
  if (isPart(first) && args.length > 0 && !args.includes('--list'))
    return { ...none, single: { part: first, args } }

  const { values, positionals } = readCommandLine(usage, {
    args: words.slice(isAll ? 1 : 0),
    options: { list: { type: 'boolean', default: false }, affected: { type: 'boolean', default: false } },
    allowPositionals: true,
  })
  const narrow = values.affected ? byFiles(positionals) : byPart(positionals)
  const chosen = narrow(isAll ? [...gate, ...nightly] : gate)
  const [name] = positionals
  if (chosen.length === 0) refuse(`The gate has no ${name}. Run: npm run test:all -- ${name}`)
  return {
    isAll,
    isList: values.list,
    ofGate: chosen.filter((run) => gate.includes(run)),
    ofNightly: chosen.filter((run) => nightly.includes(run)),
    isEverything: !values.affected && positionals.length === 0,
  }
}

type Narrow = (runs: readonly Run[]) => readonly Run[]

function byFiles(names: readonly string[]): Narrow {
  if (names.length === 0) refuse('Name the changed files, as in: --affected $(git diff --name-only main)')
  const files = names.map((name) => relative(checkout, resolve(checkout, name)))
  for (const name of names) {
    const found = statSync(resolve(checkout, name), { throwIfNoEntry: false })
    if (found?.isDirectory())
      refuse(`${name} is a folder. Name its files, as in: --affected $(git ls-files ${name})`)
    // A deleted file is a change too, so this is no reason to refuse.
    if (found === undefined) console.error(`There is no file ${name}. It counts as deleted.`)
  }
  return (runs) => affectedBy(files, runs)
}

function byPart([name, ...others]: readonly string[]): Narrow {
  if (name === undefined) return (runs) => runs
  if (name !== 'gate' && !isPart(name)) refuse(`There is no part ${name}.`, usage)
  if (others.length > 0) refuse(`Unexpected argument ${others[0]}.`, usage)
  return (runs) => runs.filter((run) => (name === 'gate' ? gate.includes(run) : run.part === name))
}
