/** The cache of rendered status pages, with reads that the test completes on demand. */
import { expect, test } from 'vitest'
import {
  Copies,
  type Copy,
  copiesBytesMax,
  refreshMs,
  trustedMs,
  waitMsMax,
} from '../../../../coordinator/features/status-pages/api/copies.ts'
import { FakeRuntime } from '../../../support/fake-runtime.ts'

function setUp() {
  const runtime = new FakeRuntime()
  const reads: { id: string; resolve: (copy: Copy<string>) => void }[] = []
  const copies = new Copies<string>(runtime, (id) => new Promise((resolve) => reads.push({ id, resolve })))
  async function finish(files: string, bytes = 1) {
    await runtime.advanceAsync(0)
    reads.at(-1)?.resolve({ files, bytes, stale: `stale ${files}` })
    await runtime.advanceAsync(0)
  }
  return { runtime, reads, copies, finish }
}

test('pages are read one at a time, each once for all its visitors', async () => {
  const { runtime, reads, copies, finish } = setUp()
  const visitors = ['a', 'b', 'a', 'b'].map((id) => copies.get(id, 'acme'))
  await runtime.advanceAsync(0)
  expect(reads).toHaveLength(1)
  await finish('A')
  await finish('B')
  expect(await Promise.all(visitors)).toEqual(['A', 'B', 'A', 'B'])
  await runtime.advanceAsync(10 * trustedMs)
  expect(reads).toHaveLength(2)
})

test('while a read hangs, the cached copy is served at once, first unchanged and then as stale', async () => {
  const { runtime, reads, copies, finish } = setUp()
  void copies.get('a', 'acme')
  await finish('A')
  await runtime.advanceAsync(refreshMs)
  expect(copies.get('a', 'acme')).toBe('A')
  await runtime.advanceAsync(trustedMs - refreshMs)
  expect(await copies.get('a', 'acme')).toBe('stale A')
  const newcomer = copies.get('b', 'acme')
  await runtime.advanceAsync(waitMsMax)
  expect(await newcomer).toBeNull()
  expect(reads).toHaveLength(2)
})

test('a copy read before a change is never served', async () => {
  const { runtime, copies, finish } = setUp()
  const visitor = copies.get('a', 'acme')
  await runtime.advanceAsync(0)
  copies.forget('a')
  await finish('withdrawn')
  await finish('current')
  expect(await visitor).toBe('current')
})

test('the copy that was read longest ago is evicted', async () => {
  const { copies, finish } = setUp()
  for (const id of ['a', 'b', 'c']) {
    void copies.get(id, 'acme')
    await finish(id, copiesBytesMax / 2)
  }
  expect(['b', 'c', 'a'].map((id) => copies.get(id, 'acme'))).toEqual(['b', 'c', expect.any(Promise)])
})

test("one customer's slow page does not hold up another's", async () => {
  const { copies, finish } = setUp()
  void copies.get('a', 'acme')
  const visitor = copies.get('b', 'other')
  await finish('B')
  expect(await visitor).toBe('B')
})
