import { expect, test } from 'vitest'
import { hourMs } from '../../../common/durations.ts'
import { BrokenTls } from '../../../common/smtp/broken-tls.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

test('a server whose TLS failed is remembered by address and port for four hours', () => {
  const runtime = new FakeRuntime()
  const broken = new BrokenTls(runtime)
  broken.add('192.0.2.1', 25)
  const known = () => [broken.has('192.0.2.1', 25), broken.has('192.0.2.1', 587), broken.has('192.0.2.2', 25)]
  expect(known()).toEqual([true, false, false])
  runtime.advance(4 * hourMs)
  expect(known()).toEqual([false, false, false])
})

test('a server that may have repaired its TLS is forgotten at once', () => {
  const broken = new BrokenTls(new FakeRuntime())
  broken.add('192.0.2.1', 25)
  broken.delete('192.0.2.1', 25)
  expect(broken.has('192.0.2.1', 25)).toBe(false)
})

test('beyond a thousand servers, the oldest failure is forgotten', () => {
  const broken = new BrokenTls(new FakeRuntime())
  for (let port = 1; port <= 1000; port++) broken.add('192.0.2.1', port)
  broken.add('192.0.2.1', 1)
  broken.add('192.0.2.1', 1001)
  expect([1, 2, 3, 1001].map((port) => broken.has('192.0.2.1', port))).toEqual([true, false, true, true])
})
