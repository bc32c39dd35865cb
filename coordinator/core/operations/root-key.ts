/** Whether a coordinator may work with the root key in its folder. Keys are named by their thumbprints. */

export type RootKeyRecord = {
  /** The key that the last replacement made; null if there was none. */
  current: string | null
  replaced: readonly string[]
  /** The keys that signed the certificates of the probes in service. */
  certifying: readonly string[]
  has_enrolled_probes: boolean
}

export type RootKeyProblem = 'missing' | 'replaced' | 'foreign'

/** `own` is null if the folder has no root key. Without a problem, one may then be created. */
export function rootKeyProblem(own: string | null, record: RootKeyRecord): RootKeyProblem | null {
  const { current, replaced, certifying, has_enrolled_probes } = record
  if (own === null) return has_enrolled_probes || current !== null ? 'missing' : null
  if (replaced.includes(own)) return 'replaced'
  const expected = current === null ? certifying : [current]
  return expected.length === 0 || expected.includes(own) ? null : 'foreign'
}
