/** Keeps the list of mutations current: each must still find its text, and its test file must exist. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { mutants } from '../tools/mutants/list.ts'
import { type Mutant, mutated } from '../tools/mutants/mutant.ts'

const inProject = (file: string) => join(import.meta.dirname, '../..', file)

describe('the list of mutations', () => {
  test.each(mutants)('$name changes one place of $file', (mutant) => {
    const text = readFileSync(inProject(mutant.file), 'utf8')
    expect(mutated(mutant, text)).not.toBe(text)
    expect(existsSync(inProject(mutant.caughtBy.file))).toBe(true)
  })

  test('names each mutant once', () => {
    const names = mutants.map(({ name }) => name)
    expect(names).toEqual([...new Set(names)])
    expect(names.length).toBeGreaterThanOrEqual(16)
  })
})

describe('a mutation', () => {
  const mutant: Mutant = {
    name: 'm',
    file: 'f',
    find: 'a > b',
    replace: '$&',
    why: '',
    caughtBy: { file: '', test: '' },
  }

  test('inserts the replacement literally', () => {
    expect(mutated(mutant, 'if (a > b)')).toBe('if ($&)')
  })

  test.each(['if (b > a)', 'a > b || a > b'])(
    'is refused unless its text occurs exactly once: %s',
    (text) => {
      expect(() => mutated(mutant, text)).toThrow('not once')
    },
  )
})
