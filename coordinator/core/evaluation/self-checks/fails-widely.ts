/** Decides when a probe's failures at servers that pass from elsewhere (../contradiction.ts) are its own. */

/**
 * A probe that tests thousands of mail systems always finds a few that only it cannot reach. The threshold
 * therefore grows with the number of monitors, up to a limit.
 */
const contradictedMin = 3
const contradictedMax = 50
const contradictedShare = 0.1

/** `contradicted`: the unrelated mail domains that fail for the probe, but pass later from another region. */
type Counts = { contradicted: number; monitors_held: number }

export function failsWidely({ contradicted, monitors_held }: Counts): boolean {
  const tooMany = Math.min(contradictedMax, monitors_held * contradictedShare)
  return contradicted >= Math.max(contradictedMin, tooMany)
}
