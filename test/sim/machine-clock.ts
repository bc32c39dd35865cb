/**
 * A machine's two clocks, as functions of true time in ms. The wall clock may be wrong and may jump, while
 * the monotonic clock only drifts.
 */
import { hourMs } from '../../common/durations.ts'

export type ClockSetting = {
  /** How much too fast the clock runs, in parts per million. */
  driftPpm: number
  /** How far the wall clock is ahead of true time. */
  aheadMs: number
  /** The error of the NTP reading, or null if NTP does not answer. */
  readingErrorMs: number | null
}

/** As in probe/clock.ts: the offset is measured hourly, and adjusted at once when the clock is stepped. */
const readEveryMs = hourMs

export class MachineClock {
  readonly #setting: ClockSetting
  readonly #bootedMs: number
  #aheadMs: number
  #setMs: number
  #readMs: number
  #reading: number

  constructor(setting: ClockSetting, bootedMs: number) {
    this.#setting = setting
    this.#bootedMs = bootedMs
    this.#aheadMs = setting.aheadMs
    this.#setMs = bootedMs
    this.#readMs = bootedMs
    this.#reading = -setting.aheadMs + this.#readingErrorMs
  }

  wallMs(trueMs: number): number {
    return Math.floor(trueMs + this.#ahead(trueMs))
  }

  monotonicMs(trueMs: number): number {
    return (trueMs - this.#bootedMs) * (1 + this.#setting.driftPpm / 1e6)
  }

  /** The true time at which the wall clock will show `wallMs`, unless it is stepped first. */
  trueOfWall(wallMs: number): number {
    const drift = this.#setting.driftPpm / 1e6
    return this.#setMs + (wallMs - this.#setMs - this.#aheadMs) / (1 + drift)
  }

  trueOfMonotonic(monotonicMs: number): number {
    return this.#bootedMs + monotonicMs / (1 + this.#setting.driftPpm / 1e6)
  }

  /** The wall clock's offset, as far as the probe knows it. */
  reading(trueMs: number): { offsetMs: number; errorMs: number } | null {
    if (this.#setting.readingErrorMs === null) return null
    return { offsetMs: this.#offsetMs(trueMs), errorMs: Math.abs(this.#readingErrorMs) }
  }

  #offsetMs(trueMs: number): number {
    if (trueMs - this.#readMs >= readEveryMs) {
      this.#readMs = trueMs - ((trueMs - this.#readMs) % readEveryMs)
      this.#reading = -this.#ahead(this.#readMs) + this.#readingErrorMs
    }
    return this.#reading
  }

  /** Sets the wall clock forward or back. */
  jump(trueMs: number, byMs: number): void {
    this.#reading = this.#offsetMs(trueMs) - byMs
    this.#aheadMs = this.#ahead(trueMs) + byMs
    this.#setMs = trueMs
  }

  /** Resets the wall clock to its configured offset and takes a new NTP reading. */
  mend(trueMs: number): void {
    this.#aheadMs = this.#setting.aheadMs
    this.#setMs = trueMs
    this.#readMs = trueMs
    this.#reading = -this.#aheadMs + this.#readingErrorMs
  }

  get #readingErrorMs(): number {
    return this.#setting.readingErrorMs ?? 0
  }

  #ahead(trueMs: number): number {
    return this.#aheadMs + ((trueMs - this.#setMs) * this.#setting.driftPpm) / 1e6
  }
}
