import { expect, test } from 'vitest'
import { dayMs, minuteMs } from '../../../common/durations.ts'
import { Port25 } from '../../../probe/port-25.ts'
import { openStore } from '../../../probe/store.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

function setUp() {
  const runtime = new FakeRuntime()
  const store = openStore(':memory:')
  const retried = [] as string[]
  const start = () => new Port25({ runtime, store, retry: async (address) => void retried.push(address) })
  return { runtime, retried, start }
}

test('port 25 counts as blocked after two silent servers, across restarts, until one answers', () => {
  const { runtime, retried, start } = setUp()
  const first = start()
  first.note('192.0.2.1', 'timed_out')
  first.note('192.0.2.1', 'timed_out')
  expect(first.state()).toBe('unknown')
  first.note('192.0.2.2', 'timed_out')
  first.stop()
  const second = start()
  expect(second.state()).toBe('blocked')
  runtime.advance(10 * minuteMs)
  expect(retried).toEqual(['192.0.2.1', '192.0.2.2'])
  second.note('192.0.2.2', 'answered')
  runtime.advance(60 * minuteMs)
  expect([second.state(), retried.length]).toEqual(['open', 2])
})

test('an outage of all monitored servers is not mistaken for a blocked port on its first day', () => {
  const { runtime, start } = setUp()
  const port = start()
  const outage = () => ['192.0.2.1', '192.0.2.2'].map((address) => port.note(address, 'timed_out'))
  port.note('192.0.2.1', 'answered')
  outage()
  expect(port.state()).toBe('open')
  runtime.advance(dayMs)
  outage()
  expect(port.state()).toBe('blocked')
})

test('every answer is reported, but only one an hour is written to disk', () => {
  const { runtime, start } = setUp()
  const port = start()
  const firstMs = runtime.wallMs()
  port.note('192.0.2.1', 'answered')
  runtime.advance(59 * minuteMs)
  port.note('192.0.2.1', 'answered')
  expect([port.answeredMs(), start().answeredMs()]).toEqual([runtime.wallMs(), firstMs])
})
