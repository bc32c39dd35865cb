/** The runner of the gate: no test is left out, a failure is never lost, and it names what repeats it. */
import { globSync } from 'node:fs'
import { basename, matchesGlob } from 'node:path'
import { describe, expect, test } from 'vitest'
import { projects } from '../../vitest.config.ts'
import { checkout } from '../support/checkout.ts'
import { affectedBy, isNamedBy, rows } from '../tools/run/affected.ts'
import { type Ending, notRunStatus, runJob } from '../tools/run/job.ts'
import { inLanes } from '../tools/run/lanes.ts'
import { commands, fastProjects, gate, nightly, type Run } from '../tools/run/parts.ts'
import { Progress } from '../tools/run/progress.ts'
import { type Outcome, rerunOf, summaryOf } from '../tools/run/verdict.ts'

describe('the levels', () => {
  test('every test file is in exactly one project', () => {
    const projectsOf = (file: string) =>
      projects.filter(
        ({ include, exclude = [] }) =>
          include.some((pattern) => matchesGlob(file, pattern)) &&
          !exclude.some((pattern) => matchesGlob(file, pattern)),
      )
    const files = globSync('test/**/*.test.{ts,tsx}', { cwd: checkout })
    expect(files.length).toBeGreaterThan(400)
    expect(files.filter((file) => projectsOf(file).length !== 1)).toEqual([])
  })

  test('every project runs once', () => {
    const args = [...gate, ...nightly].flatMap(({ part, args }) =>
      part === 'test' ? fastProjects : part === 'vitest' ? args.slice(0, 1) : [],
    )
    expect(args.toSorted()).toEqual(projects.map(({ name }) => `--project=${name}`).toSorted())
  })

  test('every lab case runs once', () => {
    const cases = globSync('test/installations/system/{cases,nightly}/*.ts', { cwd: checkout }).map((file) =>
      basename(file, '.ts'),
    )
    const named = [...gate, ...nightly].flatMap(({ part, args }) => (part === 'system' ? args : []))
    expect(named.toSorted()).toEqual(cases.toSorted())
  })

  test('every suite with a program of its own is run at some level', () => {
    const programs = [...gate, ...nightly].flatMap(({ part }): readonly string[] => commands[part])
    const unused = globSync('test/{sim,installations/*,tools/*}/main.ts', { cwd: checkout }).filter(
      (file) => !programs.includes(file),
    )
    // These run other commands, or test nothing.
    expect(unused.toSorted()).toEqual([
      'test/tools/paused/main.ts',
      'test/tools/pictures/main.ts',
      'test/tools/run/main.ts',
    ])
  })
})

describe('a change', () => {
  const all = [...gate, ...nightly]
  const namesFor = (...files: string[]) =>
    affectedBy(files, all).map(({ part, args }) => [part, ...args].join(' '))

  test.each([
    [['test/installations/system/cases/refusals.ts'], ['test', 'system probe-link refusals round-trips']],
    [['test/installations/system/nightly/regions-debian.ts'], ['test', 'system regions-debian']],
    [['test/installations/system/cases/regions.ts'], ['test', 'system regions']],
    [
      ['test/e2e/wizard.test.ts', 'test/installations/compose/main.ts'],
      ['test', 'vitest --project=browser --maxWorkers=3', 'vitest --project=nightly', 'compose'],
    ],
  ])('of %s affects only its own runs', (files, names) => {
    expect(namesFor(...files)).toEqual(names)
  })

  test.each(['probe/main.ts', 'test/support/patience.ts', 'a-new-folder/file.ts'])(
    'of %s affects every run',
    (file) => {
      expect(affectedBy(['README.md', file], all)).toEqual(all)
    },
  )

  test.each(rows)('in %s names only runs that exist', (pattern, affects) => {
    const files = globSync(pattern, { cwd: checkout }).filter((file) => /\.\w+$/.test(file))
    expect(files).not.toEqual([])
    expect(files.flatMap(affects).filter((words) => !all.some((run) => isNamedBy(words, run)))).toEqual([])
  })
})

describe('a job', () => {
  test.each([
    ['echo well', { verdict: 'passed', output: 'well\n', failed: [] }],
    [`exit ${notRunStatus}`, { verdict: 'not run', output: '', failed: [] }],
    ['kill -9 $$', { verdict: 'failed', output: '', failed: [] }],
    [
      'echo out; echo error >&2; printf "a\\nb\\na\\n" >>"$TEST_FAILED"; exit 1',
      { verdict: 'failed', output: 'out\nerror\n', failed: ['a', 'b'] },
    ],
  ])('that runs: %s', async (script, ending) => {
    // The CPU time is known only with control groups.
    const { cpuSeconds: _, ...found } = await runJob({ command: ['sh', '-c', script] })
    expect(found).toEqual(ending)
  })

  test('that hangs is ended, and has not passed even if it exits with 0', async () => {
    const command = ['sh', '-c', 'trap "exit 0" TERM; tail -f /dev/null']
    expect(await runJob({ command, minutes: 0.001 })).toMatchObject({ verdict: 'timed out' })
  })
})

test('busy runs never overlap, and make room for more of the others afterwards', async () => {
  const runs = ['busy 1', 'busy 2', 'a', 'b', 'c'].map((name) => ({
    name,
    isBusy: name.startsWith('busy'),
    end: Promise.withResolvers<void>(),
  }))
  const started: string[] = []
  const all = inLanes(runs, 1, ({ name, end }) => {
    started.push(name)
    return end.promise
  })
  expect(started).toEqual(['busy 1', 'a'])
  for (const { isBusy, end } of runs) if (isBusy) end.resolve()
  await expect.poll(() => started).toEqual(['busy 1', 'a', 'busy 2', 'b'])
  for (const { end } of runs) end.resolve()
  await all
  expect(started.at(-1)).toBe('c')
})

const outcome = (verdict: Outcome['verdict'], args: string, mayRerun = true): Outcome => ({
  verdict,
  repeat: { part: 'vitest', args: args.split(' '), minutes: 1 },
  mayRerun,
})

test.each<[string, Outcome[], number]>([
  ['three files', [outcome('passed', 'a'), outcome('failed', 'b c'), outcome('failed', '--tiny d')], 2],
  ['four files', [outcome('failed', 'a b'), outcome('failed', 'c d')], 0],
  ['a file and a whole project', [outcome('failed', 'a'), outcome('failed', '--project=slow')], 0],
  ['a hang', [outcome('timed out', 'a')], 0],
  ['a random seed', [outcome('failed', 'a', false)], 0],
])('the second tries after a failure of %s', (_, outcomes, count) => {
  expect(rerunOf(outcomes)).toHaveLength(count)
})

test('the summary has a command for all that has not simply passed', () => {
  const commandOf = ({ args }: Run) => `run ${args}`
  const fine = [outcome('passed', 'a'), outcome('flaked', 'b'), outcome('not run', 'c')]
  expect(summaryOf(fine, commandOf).isPassed).toBe(true)
  expect(summaryOf([...fine, outcome('failed', 'd'), outcome('timed out', 'e')], commandOf)).toEqual({
    isPassed: false,
    lines: [
      'Not run: run c',
      'FLAKE, to be fixed: run b',
      'FAILED. To repeat it: run d',
      'FAILED. To repeat it: run e',
      '2 passed, 2 failed, 1 skipped',
    ],
  })
})

test('a flake is listed with its first error', () => {
  const output =
    ' FAIL a\n\x1b[31mTimeoutError: late\x1b[39m\n ❯ test/support/b.ts:1:2\n ❯ test/e2e/a.ts:30:5\n'
  const { lines } = summaryOf([{ ...outcome('flaked', 'a'), output }], () => 'a')
  expect(lines.slice(1, -1)).toEqual(['  TimeoutError: late', '  test/e2e/a.ts:30'])
})

test.each([true, false])(
  'progress shows what runs only on a terminal (%s), and the output of a failure',
  async (isTTY) => {
    let shown = ''
    const write = (text: unknown) => {
      shown += text
      return true
    }
    using progress = new Progress(2, { isTTY, columns: 80, write })
    const ending = (verdict: Ending['verdict']) => async () => ({
      verdict,
      output: `why ${verdict}\n`,
      failed: [],
      ...(verdict === 'passed' && { cpuSeconds: 12.4 }),
    })
    await progress.follow('types', ending('passed'))
    await progress.follow('lint', ending('failed'))
    expect(shown.includes('1 of 2 done; running: lint')).toBe(isTTY)
    expect(shown).toMatch(/passed +\d+:\d\d +12 s CPU {2}types\n/)
    expect(progress.spent).toMatch(/ and 12 s CPU$/)
    expect(shown).not.toContain('why passed')
    expect(shown).toMatch(/why failed\nfailed +\d+:\d\d {2}lint\n$/)
  },
)
