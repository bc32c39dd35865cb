/** Decides the text of the service's unit, and whether the present one may be replaced. Pure. */

/**
 * Purging a released Debian package deletes the link of `multi-user.target`, even months after a takeover.
 * With the second link, the probe still starts at the next boot.
 */
export const installedUnit = (shipped: string, launcher: string): string =>
  shipped
    .replace('ExecStart=mailscout', `ExecStart=${launcher}`)
    .replace('WantedBy=multi-user.target', '$& default.target')

/** The numbers of the lines with a setting or user that an administrator has written into the unit. */
export function editedLines(present: string, shipped: readonly string[]): number[] {
  const linesOf = (unit: string) => unit.split('\n').map((line) => line.trim())
  const ours = new Set(shipped.flatMap(linesOf))
  return linesOf(present).flatMap((line, index) =>
    /^(Environment|EnvironmentFile|User)\s*=/.test(line) && !ours.has(line) ? [index + 1] : [],
  )
}
