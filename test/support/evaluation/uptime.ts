/**
 * Times of a test or self-check on its probe's monotonic clock, assuming that the wall clock is never set.
 */
const bootedMs = 1_700_000_000_000

export const uptimeOf = (
  startedMs: number,
  finishedMs: number,
): { boot_id: string; started_uptime_ms: number; finished_uptime_ms: number } => ({
  boot_id: 'boot',
  started_uptime_ms: startedMs - bootedMs,
  finished_uptime_ms: finishedMs - bootedMs,
})

export const startUptimeOf = (startedMs: number): { boot_id: string; started_uptime_ms: number } => {
  const { boot_id, started_uptime_ms } = uptimeOf(startedMs, startedMs)
  return { boot_id, started_uptime_ms }
}
