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

/** A key that had been in use, and for which a coordinator has made a substitute. */
export type LostKey = { name: 'root.pem' | 'coordinator.pem'; folder: string; advice: string }

const consequences: Record<LostKey['name'], string> = {
  'root.pem': 'Responders and enrollment tokens that know the old key do not work with it.',
  'coordinator.pem':
    'The URLs for SMS receipts and replies have changed with it, and an offline root key must certify it.',
}

export const lostKeyText = ({ name, folder }: LostKey): string =>
  `${folder}/${name} was missing, so a new key was made. ${consequences[name]}`
