import { expect, test } from 'vitest'
import { type Scope, Turns } from '../../../coordinator/store/queues/turns.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

/** A queue with one letter per item, naming its customer. `searchMs` is the cost of skipping a backlog. */
function queueOf(letters: string, searchMs = 0) {
  const runtime = new FakeRuntime()
  const turns = new Turns(2, runtime)
  const items = [...letters].map((customer_id, due_ms) => ({ customer_id, due_ms }))
  runtime.advance(60_000)
  const add = (customer_id: string) => items.push({ customer_id, due_ms: runtime.monotonicMs() })
  const find = async (scope: Scope | null) => {
    const { fromMs = 0, ageMsMax = null, skipped = [] } = scope ?? {}
    const startMs = Math.max(fromMs, ageMsMax === null ? 0 : runtime.monotonicMs() - ageMsMax)
    if (scope?.ageMsMax === null) runtime.advance(searchMs)
    const index = items.findIndex((item) => item.due_ms >= startMs && !skipped.includes(item.customer_id))
    return index < 0 ? [] : items.splice(index, 1)
  }
  const take = async (count: number) => {
    let served = ''
    for (let index = 0; index < count; index++)
      served += (await turns.claim(find, ({ due_ms }) => due_ms))[0]?.customer_id ?? '-'
    return served
  }
  return { runtime, take, add }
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

test('after a slow search, turns last ten times as long as the search', async () => {
  const { runtime, take } = queueOf('aaaaaaaabbbb', 100)
  expect(await take(9)).toBe('aabbaaaaa')
  runtime.advance(1000)
  expect(await take(3)).toBe('abb')
})

test('meanwhile, new work of another customer waits for one share only', async () => {
  const { take, add } = queueOf('aaaaaaaaaaaa', 100)
  expect(await take(4)).toBe('aaaa')
  add('b')
  expect(await take(2)).toContain('b')
})
