import { expect, test } from 'vitest'
import { FileCalls, HungFolderError } from '../../../common/host/file-calls.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

function start() {
  const runtime = new FakeRuntime()
  const calls = new FileCalls(runtime)
  const mount = Promise.withResolvers<string>()
  const threads: string[] = []
  const hang = (folder: string, signal?: AbortSignal) => {
    const work = () => {
      threads.push(folder)
      return mount.promise
    }
    return calls.run(folder, work, signal && { signal }).catch((error: unknown) => error)
  }
  return { runtime, calls, mount, threads, hang }
}

test('a thousand calls to a hung folder take one thread, and hold up no other folder', async () => {
  const { runtime, calls, threads, hang } = start()
  const outcomes = Array.from({ length: 1000 }, () => hang('/share'))
  expect(await calls.run('/data', async () => 'read')).toBe('read')
  await runtime.advanceAsync(10_000)
  expect(new Set((await Promise.all(outcomes)).map(String))).toEqual(
    new Set(['Error: /share has not answered for 10 s']),
  )
  expect(await hang('/share')).toBeInstanceOf(HungFolderError)
  expect(threads).toEqual(['/share'])
})

test('however many folders hang, one thread stays free', async () => {
  const { runtime, threads, hang } = start()
  for (const folder of ['/a', '/b', '/c', '/d', '/e']) void hang(folder)
  await runtime.advanceAsync(60_000)
  expect(threads).toEqual(['/a', '/b', '/c'])
})

test('a folder that answers again is used again, and calls that gave up are not made', async () => {
  const { runtime, calls, mount, threads, hang } = start()
  void hang('/share')
  void hang('/share')
  await runtime.advanceAsync(10_000)
  mount.resolve('read')
  await runtime.advanceAsync(0)
  expect([calls.isBusy, threads]).toEqual([false, ['/share']])
  expect(await hang('/share')).toBe('read')
})

test('a shutdown does not wait for a hung call, and knows of it', async () => {
  const { calls, hang } = start()
  const stopping = new AbortController()
  const outcome = hang('/share', stopping.signal)
  stopping.abort('stopping')
  expect([await outcome, calls.isBusy]).toEqual(['stopping', true])
})
