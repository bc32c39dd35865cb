/** Builds the issuer and audience arguments of `open` and `seal` for documents on the link. */
import type { OpenOptions, SealOptions } from '../../common/wire/seal.ts'
import type { CoordinatorKeys } from './coordinator-keys.ts'
import type { Identity } from './identity.ts'

/** For a document that a coordinator of our installation has signed for this probe. */
export const fromCoordinator = (
  identity: Pick<Identity, 'probeId' | 'installation'>,
  keys: Pick<CoordinatorKeys, 'trustedAt'>,
  nowMs: number,
): OpenOptions => ({
  trustedKey: keys.trustedAt(nowMs),
  issuer: identity.installation,
  audience: identity.probeId,
  nowMs,
})

export const toCoordinator = (
  identity: Pick<Identity, 'probeId' | 'installation' | 'keyPair'>,
  issuedAtMs: number,
): SealOptions => ({
  key: identity.keyPair,
  issuer: identity.probeId,
  audience: identity.installation,
  issuedAtMs,
})
