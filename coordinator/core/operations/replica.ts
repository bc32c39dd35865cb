import { formatDuration } from '../../../common/durations.ts'

const lagMsMax = 10_000

/** Why a standby must not be read; null if it may. `seenMs`: this coordinator's latest heartbeat there. */
export function replicaProblem(seenMs: number | null, primaryNowMs: number): string | null {
  if (seenMs === null)
    return 'it is not a standby of this database, or has been behind since this coordinator started'
  const lagMs = primaryNowMs - seenMs
  return lagMs > lagMsMax ? `it is ${formatDuration(lagMs)} behind` : null
}
