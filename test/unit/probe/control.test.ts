import { describe, expect, test } from 'vitest'
import { SelfCheckRounds } from '../../../probe/schedule/self-checks.ts'

const a = { address: 'rt@a.example' }
const b = { address: 'rt@b.example' }
const c = { address: 'rt@c.example' }

const turns = (...references: { address: string }[]) => {
  const control = new SelfCheckRounds()
  control.setReferences(references)
  return control
}

/** Starts the self-checks that are due, named after their reference servers, and returns those names. */
const start = (control: SelfCheckRounds, nowMs: number): string[] => {
  const turn = control.next(nowMs)
  const hosts = turn?.references.map(({ address }) => address.slice(3, 4)) ?? []
  if (turn !== undefined) control.started(hosts, turn, nowMs)
  return hosts
}

describe('self-checks', () => {
  test('serve every test that was started before them', () => {
    const control = turns(a, b)
    control.request(1000, 600_000)
    expect(start(control, 1000)).toEqual(['a', 'b'])
    control.request(900, 600_000)
    expect(start(control, 9000)).toEqual([])
  })

  test('go to two reference servers at a time, and to all of them in turn', () => {
    const control = turns(a, b, c)
    const visited = [1000, 9000, 17_000].map((nowMs) => {
      control.request(nowMs, 600_000)
      return start(control, nowMs).join('')
    })
    expect(visited).toEqual(['ab', 'ca', 'bc'])
  })

  test('start at most once in 7 s, and keep a request pending meanwhile', () => {
    const control = turns(a)
    control.request(1000, 600_000)
    start(control, 1000)
    control.request(1500, 600_000)
    expect(start(control, 1500)).toEqual([])
    expect(control.nextWakeAt()).toBe(8000)
    expect(start(control, 8000)).toEqual(['a'])
  })

  test('move on to the next reference servers if neither replied, for one full cycle', () => {
    const control = turns(a, b, c)
    control.request(1000, 600_000)
    start(control, 1000)
    control.ended('a', false)
    expect(start(control, 31_000)).toEqual([])
    control.ended('b', false)
    expect(start(control, 61_000)).toEqual(['c', 'a'])
    control.ended('c', false)
    control.ended('a', false)
    expect(start(control, 121_000)).toEqual([])
  })

  test('are complete once one of the two has replied', () => {
    const control = turns(a, b)
    control.request(1000, 600_000)
    start(control, 1000)
    control.ended('b', true)
    control.ended('a', false)
    control.request(900, 600_000)
    expect(start(control, 61_000)).toEqual([])
  })

  test("time out after at most a minute and half the requesting test's timeout, so they end first", () => {
    const control = turns(a)
    control.request(1000, 600_000)
    expect(control.next(1000)?.timeoutMs).toBe(60_000)
    const short = turns(a)
    short.request(1000, 20_000)
    expect(short.next(1000)?.timeoutMs).toBe(10_000)
  })

  test('run at once and then every two minutes, answered or not, if the probe has nothing to test', () => {
    const control = new SelfCheckRounds()
    control.setReferences([a], { idle: true })
    expect(start(control, 5000)).toEqual(['a'])
    control.ended('a', false)
    expect(start(control, 124_999)).toEqual([])
    expect(control.nextWakeAt()).toBe(125_000)
    expect(start(control, 125_000)).toEqual(['a'])
    control.ended('a', true)
    control.setReferences([a])
    expect([control.nextWakeAt(), start(control, 600_000)]).toEqual([null, []])
  })

  test('do not run without reference servers', () => {
    const control = turns()
    control.request(1000, 600_000)
    expect(start(control, 1000)).toEqual([])
    expect(control.nextWakeAt()).toBeNull()
  })

  test("in a long outage stay below a single reference server's hourly reply limit", () => {
    const answersPerHourMax = 600
    const control = turns(a)
    let tests = 0
    for (let nowMs = 0; nowMs < 3_600_000; nowMs += 500) {
      control.request(nowMs, 600_000)
      if (start(control, nowMs).length === 0) continue
      tests += 1
      control.ended('a', true)
    }
    expect(tests).toBeLessThan(answersPerHourMax * 0.9)
    expect(tests).toBeGreaterThan(answersPerHourMax * 0.5)
  })
})
