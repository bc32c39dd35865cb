/** Repeats an operation with limited concurrency, and measures elapsed and CPU time. */

export type Round = { count: number; concurrency: number }
export type Measured = { perSecond: number; cpuMs: number }

/** `cpuMs` is this process's CPU time per operation. */
export async function measureRound(
  { count, concurrency }: Round,
  once: () => Promise<void>,
): Promise<Measured> {
  let left = count
  const worker = async () => {
    while (left-- > 0) await once()
  }
  const before = process.cpuUsage()
  const startedMs = performance.now()
  await Promise.all(Array.from({ length: concurrency }, worker))
  const tookMs = performance.now() - startedMs
  const { user, system } = process.cpuUsage(before)
  return { perSecond: (1000 * count) / tookMs, cpuMs: (user + system) / 1000 / count }
}
