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
