/** When to retry a deferred message: like a mail server, but within the test's deadline. */

const offsetsMs = [30_000, 90_000, 210_000, 330_000, 450_000, 570_000]
/** The timeout that these offsets are designed for. */
const fullTimeoutMs = 600_000
/** Beyond that timeout, retry at the pace of a mail server's queue. */
const queuePaceMs = 300_000
const apartMsMin = 1000

/** Offsets from the start of the test in ms: closer for a shorter timeout, but at least a second apart. */
export function retryOffsetsMs(timeoutMs: number): number[] {
  const scale = Math.min(1, timeoutMs / fullTimeoutMs)
  const offsets: number[] = []
  for (const offset of offsetsMs)
    offsets.push(Math.max(Math.round(offset * scale), (offsets.at(-1) ?? 0) + apartMsMin))
  for (let next = fullTimeoutMs + queuePaceMs; next < timeoutMs; next += queuePaceMs) offsets.push(next)
  return offsets.filter((offset) => offset < timeoutMs)
}
