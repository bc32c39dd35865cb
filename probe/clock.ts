/**
 * Checks the probe's wall clock against NTP every hour. The offset is reported but never applied: durations
 * use the monotonic clock, and setting the wall clock is the machine's job. If no server answers, the offset
 * is simply unknown.
 */
import { hourMs } from '../common/durations.ts'
import { errorMessage } from '../common/errors.ts'
import type { Logger } from '../common/log.ts'
import type { Runtime } from '../common/runtime.ts'
import { createTimeAsker, type NtpServer } from './ask-time-servers.ts'

/** The true offset is within ±`errorMs` of `offsetMs`. */
export type ClockReading = { offsetMs: number; errorMs: number }

export type Clock = {
  /** The latest reading; null before the first and once the last is too old to be trusted. */
  reading(): ClockReading | null
  /** Queries all servers that are not backed off. */
  check(): Promise<void>
  start(): void
  stop(): void
}

const retryMs = 5 * 60_000
/** The drift of an ordinary quartz oscillator. The error of a reading grows at this rate. */
const driftPpm = 50
const readingAgeMsMax = 4 * hourMs

export function createClock(options: {
  runtime: Runtime
  /** If this is a function, it is called before each check. */
  servers: readonly NtpServer[] | (() => readonly NtpServer[])
  logger: Logger
}): Clock {
  const { runtime, servers, logger } = options
  const ask = createTimeAsker(options)
  let latest: (ClockReading & { atMs: number; atWallMs: number }) | null = null
  let waitMs = retryMs
  let cancelNext = (): void => {}
  let stopped = false

  const check = async (): Promise<void> => {
    waitMs = retryMs
    const wanted = typeof servers === 'function' ? servers() : servers
    const { samples, isIncomplete } = await ask(wanted)
    const best = samples.sort((a, b) => a.delayMs + 2 * a.rootErrorMs - (b.delayMs + 2 * b.rootErrorMs))[0]
    // If every server has told us to back off, an early retry is pointless and the reason is already logged.
    if (best !== undefined || !isIncomplete) waitMs = hourMs
    if (best === undefined) {
      if (isIncomplete)
        logger.warn({ servers: wanted }, 'no NTP server answered: the clock offset is unknown')
      return
    }
    const errorMs = best.delayMs / 2 + best.rootErrorMs
    latest = { offsetMs: best.offsetMs, errorMs, atMs: runtime.monotonicMs(), atWallMs: runtime.wallMs() }
    if (Math.abs(best.offsetMs) > 1000)
      logger.warn({ offsetMs: best.offsetMs }, "this machine's clock is wrong: synchronise it by NTP")
  }

  const reading = (): ClockReading | null => {
    const ageMs = latest === null ? 0 : runtime.monotonicMs() - latest.atMs
    if (latest === null || ageMs > readingAgeMsMax) return null
    // If the wall clock was stepped since the reading, the offset changed by the same amount. Less than 2 ms
    // is rounding error.
    const setByMs = runtime.wallMs() - latest.atWallMs - ageMs
    return {
      offsetMs: Math.abs(setByMs) < 2 ? latest.offsetMs : latest.offsetMs - setByMs,
      errorMs: latest.errorMs + (ageMs * driftPpm) / 1e6,
    }
  }

  const checkAgain = async (): Promise<void> => {
    await check().catch((error: unknown) =>
      logger.warn(`the clock could not be checked: ${errorMessage(error)}`),
    )
    if (!stopped) cancelNext = runtime.setTimer(waitMs, () => void checkAgain())
  }

  return {
    reading,
    check,
    start: () => {
      if (typeof servers === 'function' || servers.length > 0) void checkAgain()
    },
    stop: () => {
      stopped = true
      cancelNext()
    },
  }
}
