/**
 * Estimates a probe's clock offset from the timestamps of its batches, for when the probe cannot measure it,
 * for example because NTP is blocked.
 */

/** A probe signs a batch as it sends it, by its own clock. Both times are ms since 1970. */
export type BatchTimes = { sealedAtMs: number; receivedAtMs: number }

/** The signing time is in whole seconds, rounded down. */
const sealedWithinMs = 1000
/** A batch may take this long to arrive, so a smaller offset is treated as none. */
const transitMsMax = 5000

/**
 * A clock can be ahead, or overcorrected, by this much without being detected. A scheduled test then appears
 * to start before its slot.
 */
export const undetectedSkewMs = transitMsMax + sealedWithinMs

/**
 * The correction to add to the probe's times, or null if its clock seems right. The estimate includes the
 * batch's transit time, so it cannot be used for a guaranteed bound.
 */
export function estimateOffsetMs({ sealedAtMs, receivedAtMs }: BatchTimes): number | null {
  const offsetMs = receivedAtMs - sealedAtMs - sealedWithinMs / 2
  return Math.abs(offsetMs) <= transitMsMax ? null : offsetMs
}
