import { describe, expect, it } from 'vitest'
import { hourMs, minuteMs } from '../../../common/durations.ts'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { createClock } from '../../../probe/clock.ts'
import { ntpRequest, readKiss, readNtpAnswer } from '../../../probe/ntp.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { recordingLogger } from '../../support/probe/probe-parts.ts'
import { kissOfDeath, ntpAnswer, ntpServer } from '../../support/servers/ntp-server.ts'

const request = ntpRequest(Buffer.from('12345678'))
const sentWallMs = Date.UTC(2026, 10, 23, 12)
const times = { sentWallMs, tookMs: 40 }

describe('an NTP answer', () => {
  it('gives offset, delay and error', () => {
    // The server's clock is 94 s ahead. The request took 25 ms, processing 10 ms, and the response 5 ms.
    const sample = readNtpAnswer(ntpAnswer(request, sentWallMs + 94_025, sentWallMs + 94_035), request, times)
    expect(sample?.offsetMs).toBeCloseTo(94_010, 0)
    expect(sample?.delayMs).toBeCloseTo(30, 0)
    expect(sample?.rootErrorMs).toBeCloseTo(10, 0)
  })

  it('is read across the era rollover in 2036', () => {
    const in2040 = Date.UTC(2040, 0, 1)
    const sample = readNtpAnswer(ntpAnswer(request, in2040 + 20, in2040 + 20), request, {
      sentWallMs: in2040,
      tookMs: 40,
    })
    expect(sample?.offsetMs).toBeCloseTo(0, 0)
  })

  const good = ntpAnswer(request, sentWallMs, sentWallMs)
  it.each<[string, Buffer]>([
    ['is too short', good.subarray(0, 47)],
    ['answers another question', ntpAnswer(ntpRequest(Buffer.from('87654321')), sentWallMs, sentWallMs)],
    ['comes from a client', ntpAnswer(request, sentWallMs, sentWallMs, { flags: (4 << 3) | 3 })],
    [
      'comes from a server that is not synchronised',
      ntpAnswer(request, sentWallMs, sentWallMs, { flags: (3 << 6) | (4 << 3) | 4 }),
    ],
    ['is a kiss of death', kissOfDeath(request, 'RATE')],
    ['claims more work than the whole exchange took', ntpAnswer(request, sentWallMs, sentWallMs + 500)],
    ['was sent before it was received', ntpAnswer(request, sentWallMs + 10, sentWallMs)],
  ])('is ignored when it %s', (_, packet) => {
    expect(readNtpAnswer(packet, request, times)).toBeUndefined()
  })
})

describe("a kiss-o'-death", () => {
  it.each(['DENY', 'RSTR', 'RATE'])('%s is read', (code) => {
    expect(readKiss(kissOfDeath(request, code), request)).toBe(code)
  })

  it.each<[string, Buffer]>([
    ['has a code that asks nothing of a client', kissOfDeath(request, 'STEP')],
    ['has a code for experiments', kissOfDeath(request, 'XDNY')],
    ['answers another question', kissOfDeath(ntpRequest(Buffer.from('87654321')), 'DENY')],
    ['is an answer with a time', ntpAnswer(request, sentWallMs, sentWallMs)],
    ['is too short', kissOfDeath(request, 'DENY').subarray(0, 47)],
  ])('is ignored when it %s', (_, packet) => {
    expect(readKiss(packet, request)).toBeUndefined()
  })
})

describe('the clock check', () => {
  /** A busy machine may do something else between reading the two clocks. */
  const interruptionMs = 500
  /** Times out without waiting for an answer. */
  const impatient = {
    ...systemRuntime,
    setTimer: (_: number, callback: () => void) => systemRuntime.setTimer(20, callback),
  }

  it('queries the servers and gives an offset with its error bound', async () => {
    const clock = createClock({
      runtime: systemRuntime,
      servers: [(await ntpServer({ aheadMs: 5000 })).address],
      logger: silentLogger,
    })
    expect(clock.reading()).toBeNull()
    await clock.check()
    const reading = clock.reading()
    expect(Math.abs((reading?.offsetMs ?? 0) - 5000)).toBeLessThanOrEqual(
      (reading?.errorMs ?? 0) + interruptionMs,
    )
    expect(reading?.errorMs).toBeLessThan(1000)
  })

  it('accounts for a later step of the wall clock', async () => {
    let setByMs = 0
    const runtime = { ...systemRuntime, wallMs: () => systemRuntime.wallMs() + setByMs }
    const clock = createClock({
      runtime,
      servers: [(await ntpServer({ aheadMs: 5000 })).address],
      logger: silentLogger,
    })
    await clock.check()
    setByMs = 5000
    const reading = clock.reading()
    expect(Math.abs(reading?.offsetMs ?? 5000)).toBeLessThanOrEqual((reading?.errorMs ?? 0) + interruptionMs)
  })

  it('leaves the offset unknown when no server answers', async () => {
    const { address } = await ntpServer({ says: 'silence' })
    const clock = createClock({ runtime: impatient, servers: [address], logger: silentLogger })
    await clock.check()
    expect(clock.reading()).toBeNull()
  })

  it('sends no query if no server is configured', async () => {
    const runtime = new FakeRuntime()
    const clock = createClock({ runtime, servers: [], logger: silentLogger })
    clock.start()
    await clock.check()
    expect(clock.reading()).toBeNull()
    expect(runtime.timerCount).toBe(0)
    clock.stop()
  })

  const runtime = new FakeRuntime()

  /** Checks the clock hourly for 100 hours, and returns the hours in which the server was queried. */
  async function hoursAsked(server: Awaited<ReturnType<typeof ntpServer>>, check: () => Promise<void>) {
    const startMs = runtime.monotonicMs()
    for (let hour = 0; hour < 100; hour++) {
      await check()
      runtime.advance(hourMs)
    }
    return server.askedMs.map((ms) => (ms - startMs) / hourMs)
  }

  it.each(['DENY', 'RSTR'])('stops querying a server that answers %s, and logs that once', async (kiss) => {
    const { logger, lines } = recordingLogger()
    const server = await ntpServer({ runtime, says: kiss })
    const clock = createClock({ runtime, servers: [server.address], logger })
    expect(await hoursAsked(server, clock.check)).toEqual([0])
    expect(lines.map(({ msg }) => msg)).toEqual([
      expect.stringMatching(new RegExp(`127\\.0\\.0\\.1 rejects.*${kiss}.*MAILSCOUT_NTP`)),
    ])
  })

  it('backs off further each time a server answers RATE, and never speeds up again', async () => {
    const server = await ntpServer({ runtime, says: 'RATE' })
    const clock = createClock({ runtime, servers: [server.address], logger: silentLogger })
    expect(await hoursAsked(server, clock.check)).toEqual([0, 4, 20, 84])
    // From then on it answers, but is still queried at most every 256 hours.
    server.says = undefined
    server.askedMs.length = 0
    for (let round = 0; round < 10; round++) await hoursAsked(server, clock.check)
    const gapsMs = server.askedMs.slice(1).map((ms, index) => ms - (server.askedMs[index] ?? 0))
    expect(gapsMs).toEqual([256 * hourMs, 256 * hourMs])
  })

  it('continues with the others when one server refuses', async () => {
    const refusing = await ntpServer({ runtime, says: 'DENY' })
    const willing = await ntpServer({ runtime })
    const servers = [refusing.address, willing.address]
    const clock = createClock({ runtime, servers, logger: silentLogger })
    expect(await hoursAsked(willing, clock.check)).toHaveLength(100)
    expect(refusing.askedMs).toHaveLength(1)
    expect(clock.reading()).not.toBeNull()
  })

  it.each([
    ['an hour after an answer', 60, undefined],
    ['an hour after a refusal: sooner is of no use', 60, 'DENY'],
    ['five minutes after silence', 5, 'silence'],
  ])('is repeated %s', async (_, minutes, says) => {
    const server = await ntpServer({ says })
    const waited = Promise.withResolvers<number>()
    const answering = says === 'silence' ? impatient : systemRuntime
    const setTimer = (delayMs: number, callback: () => void) => {
      if (delayMs < minuteMs) return answering.setTimer(delayMs, callback)
      waited.resolve(delayMs)
      return () => {}
    }
    const runtime = { ...systemRuntime, setTimer }
    const clock = createClock({ runtime, servers: [server.address], logger: silentLogger })
    clock.start()
    expect(await waited.promise).toBe(minutes * minuteMs)
    clock.stop()
  })
})
