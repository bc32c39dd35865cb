import { expect, test } from 'vitest'
import { type Scope, Turns } from '../../../coordinator/store/db/turns.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

/** A queue with one letter for each item: its customer. `searchMs`: what skipping a backlog costs. */
function queueOf(letters: string, searchMs = 0) {
  const runtime = new FakeRuntime()
  const turns = new Turns(2, runtime)
  const items = [...letters].map((customer_id, due_ms) => ({ customer_id, due_ms }))
  const find = async (scope: Scope | null) => {
    if (scope !== null) runtime.advance(searchMs)
    const index = items.findIndex(
      (item) => scope === null || (item.due_ms >= scope.fromMs && !scope.skipped.includes(item.customer_id)),
    )
    return index < 0 ? [] : items.splice(index, 1)
  }
  const take = async (count: number) => {
    let served = ''
    for (let index = 0; index < count; index++)
      served += (await turns.claim(find, ({ due_ms }) => due_ms))[0]?.customer_id ?? '-'
    return served
  }
  return { runtime, take }
}

test.each([
  ['without a backlog the oldest comes first', 'abcab', 'abcab-'],
  ['a customer alone is never held up', 'aaaaa', 'aaaaa-'],
  ['a backlog lets others pass after one share', 'aaaaaab', 'aabaaaa'],
  ['backlogs alternate', 'aaaaabbbbbc', 'aabbcaabbab'],
  ['a stream of others does not starve a backlog', 'aaabcdefghijklmnopqrstuvw', 'aabcdefghijklmnopqrstuavw'],
])('%s', async (_, queued, served) => {
  expect(await queueOf(queued).take(served.length)).toBe(served)
})

test('after a slow search, turns last ten times as long as it took', async () => {
  const { runtime, take } = queueOf('aaaaaaaabbbb', 100)
  expect(await take(9)).toBe('aabbaaaaa')
  runtime.advance(1000)
  expect(await take(3)).toBe('abb')
})
