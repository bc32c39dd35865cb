import { expect, test } from 'vitest'
import { record } from '../../../scripts/manual/lists/variables/recording.ts'
import { requireSame, tableOf } from '../../../scripts/manual/lists/variables/table.ts'

test('a default and a range are those that the reader asks for', () => {
  const { asked } = record((_, settings) => settings.integer('WAIT_S', 60, { min: 1, max: 90 }))
  expect(tableOf({ WAIT_S: 'seconds to wait' }, asked)).toContain(
    '|`WAIT_S`|`60`|seconds to wait. Values: 1 to 90|',
  )
})

test('a variable is found even if it is read without the reader', () => {
  expect([...record((environment) => environment.DIRECT).asked.keys()]).toEqual(['DIRECT'])
})

test('the variables that are read must be those that are described', () => {
  expect(() => requireSame(['OLD', 'NEW'], ['OLD'])).toThrow('Read, but not described: NEW')
  expect(() => requireSame(['OLD'], ['OLD', 'GONE'])).toThrow('Described, but not read: GONE')
})
