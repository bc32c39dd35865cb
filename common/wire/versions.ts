/**
 * A release works with the release before it, as coordinator and as probe. Documents are validated strictly,
 * so it must not send the previous release a field that is new. CONTRIBUTING.md says when to clear this file.
 */

/** Major, minor and patch, and then 0 for a pre-release or 1 for a release. */
function partsOf(version: string): number[] | null {
  const found = /^(\d+)\.(\d+)\.(\d+)(-)?/.exec(version)
  return found && [...found.slice(1, 4).map(Number), found[4] === undefined ? 1 : 0]
}

/** False for a newer or unknown version, which the coordinator's upgrade command might downgrade. */
export function isOlderVersion(version: string | null, coordinatorVersion: string): boolean {
  const own = partsOf(version ?? '')
  const wanted = partsOf(coordinatorVersion)
  if (own === null || wanted === null) return false
  const differences = own.map((part, index) => part - (wanted[index] ?? 0))
  return (differences.find((difference) => difference !== 0) ?? 0) < 0
}

export const oldestVersion = '0.9.0'

export const isTooOld = (version: string | null): boolean => isOlderVersion(version, oldestVersion)

/** Such a probe or coordinator must not be sent a field that this release has added. There is none yet. */
export const isPreviousRelease = (version: string | null): boolean =>
  !isTooOld(version) && isOlderVersion(version, '0.10.0-0')
