/** How the dashboard stays live: its connection, the event stream and the coordinator's clock. */
import { getEventListeners } from 'node:events'
import { describe, expect, it } from 'vitest'
import { type Api, serverClockOffsetMs } from '../../../coordinator/web/api/client.ts'
import {
  lastWins,
  readStreamMessage,
  retryDelayMs,
  runLive,
  throttle,
} from '../../../coordinator/web/api/live.ts'
import { nightMs } from '../../support/browser/web-samples.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

describe('a live connection', () => {
  it('is lost when the coordinator stops answering, although its stream is open', async () => {
    const runtime = new FakeRuntime()
    const told: string[] = []
    const away = new Error('the database does not answer')
    const stream = async (_: string, signal: AbortSignal) =>
      new ReadableStream<Uint8Array>({
        start: (control) => signal.addEventListener('abort', () => control.error(away)),
      })
    const end = runLive({ stream } as unknown as Api, Object.assign(runtime, { random: () => 0 }), {
      onConnecting: () => void told.push('connecting'),
      load: async () => void told.push('loaded'),
      onLive: () => void told.push('live'),
      refresh: async () => {
        told.push('refresh')
        if (told.filter((word) => word === 'refresh').length > 1) throw away
      },
      onEvents: () => {},
      onLost: (error) => void told.push(String(error)),
      onRefused: () => {},
    })
    await expect.poll(() => told.at(-1)).toBe('live')
    await runtime.advanceAsync(20_000)
    await runtime.advanceAsync(20_000)
    await expect.poll(() => told.at(-1)).toBe('Error: the database does not answer')
    expect(told).toEqual(['connecting', 'loaded', 'live', 'refresh', 'refresh', String(away)])
    end()
  })

  it('passes on an event that arrives in pieces, and is lost with an endless one', async () => {
    const runtime = new FakeRuntime()
    const { readable, writable } = new TextEncoderStream()
    const told: unknown[] = []
    const api = { stream: async () => readable } as unknown as Api
    const end = runLive(api, Object.assign(runtime, { random: () => 0 }), {
      onConnecting: () => {},
      load: async () => {},
      onLive: () => {},
      refresh: async () => {},
      onEvents: (events) => void told.push(...events),
      onLost: () => void told.push('lost'),
      onRefused: () => {},
    })
    const writer = writable.getWriter()
    for (const piece of ': ping\n\nevent: monitor\r\ndata: {"id":"m1"}\r\n\r\n: ping\n\n')
      await writer.write(piece)
    await runtime.advanceAsync(1000)
    for (const piece of [`data: ${'x'.repeat(2 ** 20)}`, 'x', 'x']) void writer.write(piece)
    await expect.poll(() => told).toEqual([{ kind: 'monitor', resource: { id: 'm1' } }, 'lost'])
    end()
  })

  it('keeps nothing from its earlier refreshes', async () => {
    const runtime = new FakeRuntime()
    const listeners: number[] = []
    const opened = Promise.withResolvers<AbortSignal>()
    const live = Promise.withResolvers<void>()
    const stream = async (_: string, signal: AbortSignal) => {
      opened.resolve(signal)
      return new ReadableStream<Uint8Array>()
    }
    const end = runLive({ stream } as unknown as Api, Object.assign(runtime, { random: () => 0 }), {
      onConnecting: () => {},
      load: async () => {},
      onLive: live.resolve,
      refresh: async () => void listeners.push(getEventListeners(await opened.promise, 'abort').length),
      onEvents: () => {},
      onLost: () => {},
      onRefused: () => {},
    })
    await live.promise
    await runtime.advanceAsync(20_000)
    await runtime.advanceAsync(20_000)
    await expect.poll(() => listeners).toEqual([0, 0])
    end()
  })
})

describe('a throttled action', () => {
  it('runs at once, and once more after a burst', () => {
    const runtime = new FakeRuntime()
    const done: number[] = []
    const ask = throttle(runtime, 2000, () => done.push(runtime.monotonicMs()))
    const startMs = runtime.monotonicMs()
    for (let times = 0; times < 5; times += 1) ask()
    runtime.advance(1999)
    expect(done).toEqual([startMs])
    runtime.advance(10_000)
    expect(done).toEqual([startMs, startMs + 2000])
    ask()
    expect(done).toHaveLength(3)
  })
})

describe('with overlapping loads', () => {
  function twoLoads() {
    const answers = [Promise.withResolvers<string>(), Promise.withResolvers<string>()] as const
    const waiting = [...answers]
    const applied: unknown[] = []
    const load = lastWins(
      async () => await waiting.shift()?.promise,
      (answer) => applied.push(answer),
    )
    return { answers, applied, ends: Promise.allSettled([load(), load()]) }
  }

  it.each([
    ['first', [0, 1]],
    ['last', [1, 0]],
  ] as const)('only the newer is applied when the older is answered %s', async (_, order) => {
    const { answers, applied, ends } = twoLoads()
    for (const index of order) answers[index].resolve(index === 0 ? 'older' : 'newer')
    await ends
    expect(applied).toEqual(['newer'])
  })

  it.each([
    ['older', 0, 1, 'fulfilled'],
    ['newer', 1, 0, 'rejected'],
  ] as const)('both end like the newer when the %s fails', async (_, failing, passing, status) => {
    const { answers, ends } = twoLoads()
    answers[failing].reject(new Error('no answer'))
    answers[passing].resolve('picture')
    expect(await ends).toMatchObject([{ status }, { status }])
  })
})

describe('the event stream', () => {
  it.each(['{', '{"no":"id"}', 'null', '7'])('skips data that is not a resource: %s', (data) => {
    expect(readStreamMessage({ event: 'monitor', data })).toEqual([])
  })
  it('skips events that it does not know', () =>
    expect(readStreamMessage({ event: 'weather', data: '{"id":"1"}' })).toEqual([]))
  it('waits longer after each failure, up to just over half a minute', () => {
    expect([1, 2, 3, 4, 5, 6, 40].map((failures) => retryDelayMs(failures, 0))).toEqual([
      1000, 2000, 4000, 8000, 16_000, 30_000, 30_000,
    ])
    expect(retryDelayMs(6, 0.999)).toBeLessThanOrEqual(37_500)
  })
})

describe("the coordinator's clock", () => {
  it.each([
    ['Mon, 23 Nov 2026 03:26:14 GMT', nightMs + 400, 0],
    ['Mon, 23 Nov 2026 03:26:14 GMT', nightMs - 60_000, 60_500],
    [null, nightMs, undefined],
    ['yesterday', nightMs, undefined],
  ])('with Date %s on a device at %s is ahead by %s', (date, deviceMs, offsetMs) => {
    expect(serverClockOffsetMs(date, deviceMs, deviceMs)).toBe(offsetMs)
  })
})
