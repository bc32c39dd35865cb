import { expect, test } from 'vitest'
import { readCpuWaitMs, watchForHangs } from '../../../common/host/hangs.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

function watch() {
  const runtime = new FakeRuntime()
  const thread = { beats: 0, cpuWaitMs: 0, hangs: 0 }
  let check = () => {}
  const setTimer = (_delayMs: number, callback: () => void) => {
    check = callback
    return () => {}
  }
  const watched = { beats: () => thread.beats, cpuWaitMs: () => thread.cpuWaitMs }
  watchForHangs(Object.assign(runtime, { setTimer }), watched, () => thread.hangs++)
  /** The watch runs once for each five seconds in which the machine runs. */
  const pass = (seconds: number, meanwhile = () => {}) => {
    for (let passed = 0; passed < seconds; passed += 5) {
      meanwhile()
      check()
    }
  }
  return { runtime, thread, pass }
}

test('each minute without a beat is reported once', () => {
  const { thread, pass } = watch()
  pass(600, () => thread.beats++)
  pass(55)
  expect(thread.hangs).toBe(0)
  pass(5)
  expect(thread.hangs).toBe(1)
  pass(600)
  thread.beats++
  pass(60)
  expect(thread.hangs).toBe(1)
  pass(5)
  expect(thread.hangs).toBe(2)
})

test('a suspended machine has not hung', () => {
  const { runtime, thread, pass } = watch()
  pass(10, () => runtime.advance(3_600_000))
  expect(thread.hangs).toBe(0)
})

test('a thread that gets a twentieth of a CPU has twenty times as long', () => {
  const { thread, pass } = watch()
  const wait = () => {
    thread.cpuWaitMs += 4750
  }
  pass(1000, wait)
  expect(thread.hangs).toBe(0)
  pass(200, wait)
  expect(thread.hangs).toBe(1)
})

test('a process that has ended waits for no CPU', () => {
  expect(readCpuWaitMs(2 ** 30)).toBe(0)
})
