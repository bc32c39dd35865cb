/** For probes whose coordinator enrolls them again by itself: the built-in one, and those of the demo. */
import { existsSync } from 'node:fs'
import { setAside } from '../../common/data-files.ts'
import { isDamagedKey } from '../../common/wire/keys.ts'
import { type Identity, identityPath, loadIdentity, loadProbeKey, probeKeyPath } from './identity.ts'

/** Undefined if the probe is not enrolled, or cannot use its files. It changes nothing. */
export function usableIdentity(dataDir: string): Identity | undefined {
  try {
    return existsSync(probeKeyPath(dataDir)) ? loadIdentity(dataDir, loadProbeKey(dataDir)) : undefined
  } catch {
    return undefined
  }
}

/** Makes way for a new enrollment. Returns a sentence about each file that was moved. */
export function setAsideDamagedIdentity(dataDir: string): string[] {
  if (usableIdentity(dataDir) !== undefined) return []
  const key = probeKeyPath(dataDir)
  const damaged = isDamagedKey(key) ? [key, identityPath(dataDir)] : [identityPath(dataDir)]
  return damaged
    .filter((path) => existsSync(path))
    .map((path) => `${path} cannot be used, and is kept as ${setAside(path)}: the probe enrolls again`)
}
