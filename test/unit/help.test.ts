import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { declareCommands } from '../../bin/commands.ts'
import { groups } from '../../bin/help.ts'
import { checkout } from '../support/checkout.ts'

const mailscout = (...words: string[]) =>
  execFileSync(process.execPath, [join(checkout, 'bin/cli.ts'), ...words], { encoding: 'utf8' })

test('each command is in one group, whose example is one of its own', () => {
  expect(groups.flatMap(({ names }) => names).sort()).toEqual(Object.keys(declareCommands([])).sort())
  for (const { names, example } of groups) expect(names).toContain(example.split(' ')[0])
  expect(mailscout('--help')).toMatch(/\n\nRun it:\n {2}serve +runs/)
})
