/**
 * From database notifications to event streams: who receives what, how often, and what happens under
 * overload.
 */
import { beforeEach, expect, test } from 'vitest'
import { silentLogger } from '../../../common/log.ts'
import {
  type LiveEvent,
  type LiveHub,
  type LiveReader,
  startLive,
} from '../../../coordinator/api/incidents/live.ts'
import type { Database } from '../../../coordinator/store/db/database.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

let runtime: FakeRuntime
let hub: LiveHub
let tell: (payload: string) => void
let listeningAgain: () => void
let reads: { whose: string | null; ids: string[] }[]
let failing: boolean
let stalled: string | undefined

beforeEach(async () => {
  runtime = new FakeRuntime()
  reads = []
  failing = false
  stalled = undefined
  const database = {
    system: {},
    asCustomer: (_: string, work: (sql: unknown) => unknown) => work({}),
    listen: async (_: string, onPayload: (payload: string) => void, onListening: () => void) => {
      tell = onPayload
      listeningAgain = onListening
      onListening()
      return async () => {}
    },
  } as unknown as Database
  const reader: LiveReader = async (_, whose, notices) => {
    if (failing) throw new Error('away')
    if (whose === stalled) await new Promise(() => {})
    reads.push({ whose, ids: notices.map((notice) => notice.id) })
    return notices.map(({ id }) => ({ id }))
  }
  const readers = {
    result: reader,
    monitor: reader,
    incident: reader,
    page: reader,
    probe: reader,
    finding: reader,
    server_finding: reader,
    installation_warning: reader,
  }
  hub = await startLive({ database, runtime, logger: silentLogger }, readers)
})

function join(whose: string | null) {
  const stream = {
    sent: [] as string[],
    ended: false,
    send: (event: string, data: string) => void stream.sent.push(`${event} ${data}`),
    end: () => {
      stream.ended = true
    },
  }
  return { stream, leave: hub.join(whose, stream) }
}

const notice = (kind: LiveEvent['kind'], customer_id: string | null, id: string) =>
  tell(JSON.stringify({ kind, customer_id, id }))

test('a burst of notifications about one resource is read once and sent once', async () => {
  const { stream } = join('a')
  for (let i = 0; i < 50; i++) notice('monitor', 'a', 'm1')
  await runtime.advanceAsync(100)
  expect(reads).toEqual([{ whose: 'a', ids: ['m1'] }])
  expect(stream.sent).toEqual(['monitor {"id":"m1"}'])
})

test('ten streams of one audience cost one read, and other audiences receive nothing', async () => {
  const own = Array.from({ length: 10 }, () => join('a').stream)
  const other = join('b').stream
  const operator = join(null).stream
  notice('incident', 'a', 'i1')
  notice('probe', null, 'p1')
  await runtime.advanceAsync(100)
  expect(reads).toHaveLength(3)
  expect(own.every(({ sent }) => sent.length === 1)).toBe(true)
  expect(other.sent).toEqual([])
  expect(operator.sent).toEqual(['incident {"id":"i1"}', 'probe {"id":"p1"}'])
})

test('excess results are dropped; an excess of anything else ends the streams', async () => {
  const { stream } = join(null)
  for (let i = 0; i < 600; i++) notice('result', 'a', `r${i}`)
  await runtime.advanceAsync(100)
  expect(stream.sent).toHaveLength(500)
  expect(stream.ended).toBe(false)
  for (let i = 0; i < 2_001; i++) notice('monitor', 'a', `m${i}`)
  expect(stream.ended).toBe(true)
})

test('a failed read or a possibly missed notification ends the streams', async () => {
  const first = join('a').stream
  failing = true
  notice('monitor', 'a', 'm1')
  await runtime.advanceAsync(100)
  expect(first.ended).toBe(true)
  const second = join('a').stream
  listeningAgain()
  expect(second.ended).toBe(true)
})

test('a closed stream receives nothing, and nothing is read without listeners', async () => {
  const { stream, leave } = join('a')
  leave?.()
  notice('monitor', 'a', 'm1')
  await runtime.advanceAsync(1_000)
  expect(reads).toEqual([])
  expect(stream.sent).toEqual([])
  expect(runtime.timerCount).toBe(0)
})

test('notifications from a newer coordinator, and malformed ones, are ignored', async () => {
  const { stream } = join(null)
  for (const payload of ['', '{', '{"kind":"weather","id":"x"}', '{"kind":"monitor"}', '[]', 'null'])
    tell(payload)
  await runtime.advanceAsync(100)
  expect(stream).toMatchObject({ sent: [], ended: false })
})

test('a coordinator limits its number of streams, and opens none after it stops', async () => {
  const streams = Array.from({ length: 500 }, () => join('a'))
  expect(streams.every(({ leave }) => leave !== undefined)).toBe(true)
  expect(join('a').leave).toBeUndefined()
  await hub.close()
  expect(streams.every(({ stream }) => stream.ended)).toBe(true)
  streams[0]?.leave?.()
  expect(join('a').leave).toBeUndefined()
})

test('a customer that holds all streams yields to others, and the operator has reserved ones', () => {
  const many = Array.from({ length: 500 }, () => join('a').stream)
  expect(join(null).leave).toBeDefined()
  expect(many.filter(({ ended }) => ended)).toHaveLength(0)
  const joined = Array.from({ length: 300 }, () => join('b').leave).filter(Boolean)
  expect([joined.length, many.filter(({ ended }) => ended).length]).toEqual([250, 250])
})

test("a slow read for one customer does not hold up the others' streams", async () => {
  stalled = 'a'
  join('a')
  const { stream } = join('b')
  notice('monitor', 'a', 'm1')
  await runtime.advanceAsync(100)
  notice('monitor', 'b', 'm2')
  await runtime.advanceAsync(100)
  expect(stream.sent).toEqual(['monitor {"id":"m2"}'])
})
