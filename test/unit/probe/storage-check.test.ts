import { expect, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { createStorageCheck } from '../../../probe/storage-check.ts'
import { openStore } from '../../../probe/store.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

function setUp() {
  const runtime = new FakeRuntime()
  const store = openStore(':memory:')
  const check = createStorageCheck(store, runtime)
  const after = (pragma: string) => {
    store.database.exec(`PRAGMA ${pragma}`)
    runtime.advance(minuteMs)
    return check()
  }
  return { store, after }
}

test('a disk stays full while only small writes fit, and its repair is noticed without a test', () => {
  const { store, after } = setUp()
  expect(after('max_page_count = 10')).toBeUndefined()
  const write = () => store.database.exec('CREATE TABLE big AS SELECT randomblob(100000)')
  expect(() => store.transaction(write)).toThrow('full')
  expect([after('max_page_count = 10'), after('max_page_count = 20')]).toEqual(['full', 'full'])
  expect(after('max_page_count = 1000')).toBeUndefined()
})

test('an idle probe notices a store that has become read-only', () => {
  const { after } = setUp()
  expect([after('query_only = ON'), after('query_only = OFF')]).toEqual(['failing', undefined])
})
