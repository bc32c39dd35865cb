import { dayMs, formatDuration, hourMs, minuteMs, secondMs } from '../../../common/durations.ts'

/** Hundredths of a percent, rounded down so that a short outage is never shown as `100 %`. */
export const hundredthsOf = (share: number): number => Math.floor(share * 10_000 + 1e-9)

export function percent(min: number, max = min): string {
  const digits = (share: number) =>
    hundredthsOf(share) === 10_000 ? '100' : (hundredthsOf(share) / 100).toFixed(2)
  const low = digits(min)
  const high = digits(max)
  return low === high ? `${low}\u00a0%` : `${low}–${high}\u00a0%`
}

/** Rounded up, so that a lost message is never shown as `0 %`. */
export const lossPercent = (rate: number): string =>
  `${Math.max(0, Math.ceil(rate * 10_000 - 1e-9)) / 100}\u00a0%`

/** The lower end of a wider range would mostly measure the interval between tests. */
const rangeMax = 0.05

/**
 * Whether the lower end of this range may be shown as the uptime. Failures without a quorum widen the range
 * too, but after a day of tests that is no lack of data.
 */
export const isTelling = (min: number, max: number, unconfirmedS = 0, observedS = 0): boolean =>
  max - min - (observedS * secondMs < dayMs ? 0 : unconfirmedS / observedS) <= rangeMax

/** Rounded up to the last unit that is shown, so that an outage never looks shorter than it was. */
export function outageLength(lengthMs: number): string {
  const unitMs = lengthMs <= hourMs ? secondMs : lengthMs <= dayMs ? minuteMs : hourMs
  return formatDuration(Math.max(1, Math.ceil(lengthMs / unitMs)) * unitMs)
}

/** `at most 11 min 3 s`, or `11 min 3 s or longer` if no passed test bounds its start or its end. */
export const outageDuration = (outage: {
  start_ms: number
  end_ms: number
  is_upper_bound: boolean
  lost_ms?: number | undefined
}): string => {
  const { start_ms, end_ms, is_upper_bound, lost_ms = 0 } = outage
  const length = outageLength(end_ms - start_ms - lost_ms)
  return is_upper_bound ? `at most ${length}` : `${length} or longer`
}
