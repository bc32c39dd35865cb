/**
 * The coordinator's keys: the root key, which probes and responders pin, and the key for everyday signing,
 * which the root key certifies. If the root key is kept off-line, its certificate for the signing key is read
 * from `coordinator.crt`, and probes need certificates that were issued in advance.
 */

import { hkdfSync } from 'node:crypto'
import { constants, existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { decodeJwt } from 'jose'
import { requireAccess } from '../../../common/data-files.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { certificateValidMs } from '../../../common/limits.ts'
import { isPublicKeyX, thumbprint } from '../../../common/mail/jws.ts'
import { mintCertificate } from '../../../common/mail/token.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { installationName, type KeyPair, loadOrCreateKeyPair } from '../../../common/wire/keys.ts'
import { seal } from '../../../common/wire/seal.ts'
import type { LostKey } from '../../core/operations/root-key.ts'
import { restoreKeyAdvice } from './advice.ts'
import { findLostKey, substituteKey } from './lost-keys.ts'
import { hasRootKey, signingKeyFiles } from './root-key-files.ts'

export type CoordinatorKeys = {
  rootX: string
  rootKid: string
  /** The issuer of what we sign, and the audience of what probes sign for us. */
  installation: string
  /** Signs assignments and jobs. */
  signing: KeyPair
  /** Derives the tokens in providers' callback URLs. */
  callbackKey: Uint8Array
  certificate(): Promise<string>
  /** When that expires, if the root key is off-line. */
  certifiedUntilMs?: number
  lost: LostKey | null
  /** Certifies a probe's key and its one return address; null if the root key is off-line. */
  certifyProbe(probe: { id: string; x: string; returnAddress: string }): ProbeCertificate | null
}

export type ProbeCertificate = { certificate: string; notBeforeMs: number; notAfterMs: number }

export const coordinatorCertificateMs = 90 * 24 * 3_600_000
/** So that a probe whose clock is behind ours finds its certificate valid. */
const backdateMs = 3_600_000
const keyFiles = signingKeyFiles.map((name) => `keys/${name}`)
/** A compact JWS with a whole Ed25519 signature. */
const certificatePattern = /^[\w-]+\.[\w-]+\.[\w-]{86}$/

/** Null if the folder has no root key. Whether one may be created depends on the database. */
export function findCoordinatorKeys(dataDir: string, runtime: Runtime): CoordinatorKeys | null {
  requireAccess(dataDir, keyFiles, constants.R_OK)
  return hasRootKey(dataDir) ? loadCoordinatorKeys(dataDir, runtime) : null
}

/** Creates the keys that are missing. */
export function loadCoordinatorKeys(dataDir: string, runtime: Runtime): CoordinatorKeys {
  const folder = join(dataDir, 'keys')
  // Without access, a key would look missing.
  requireAccess(dataDir, keyFiles, constants.R_OK)
  const load = (name: string) => loadOrCreateKeyPair(join(folder, name), restoreKeyAdvice(join(folder, name)))
  // Both come after the signing key, so it has existed.
  if (['root.pem', 'coordinator.crt'].some((name) => existsSync(join(folder, name))))
    substituteKey(dataDir, 'coordinator.pem')
  const signing = load('coordinator.pem')
  const lostWith = (root: string) => findLostKey(dataDir, { root, signing: signing.kid })
  const offline = join(folder, 'root.pub')
  if (existsSync(offline)) {
    const keys = offlineKeys(offline, join(folder, 'coordinator.crt'), signing)
    return { ...keys, lost: lostWith(keys.rootKid) }
  }

  const root = load('root.pem')
  const installation = installationName(root.kid)
  return {
    rootX: root.x,
    rootKid: root.kid,
    installation,
    signing,
    callbackKey: callbackKeyOf(signing),
    lost: lostWith(root.kid),
    certificate: () =>
      seal(
        'coordinator_certificate',
        { x: signing.x },
        {
          key: root,
          issuer: installation,
          audience: installation,
          expiresAtMs: runtime.wallMs() + coordinatorCertificateMs,
        },
      ),
    certifyProbe({ id, x, returnAddress }) {
      const notBeforeMs = runtime.wallMs() - backdateMs
      const notAfterMs = runtime.wallMs() + certificateValidMs
      const claims = {
        sub: id,
        x,
        ret: returnAddress,
        nbf: Math.floor(notBeforeMs / 1000),
        exp: Math.floor(notAfterMs / 1000),
      }
      return { certificate: mintCertificate(claims, root.privateKey), notBeforeMs, notAfterMs }
    },
  }
}

/** Derived from the signing key, which all coordinators have, even if the root key is off-line. */
function callbackKeyOf({ privateKey }: KeyPair): Uint8Array {
  const secret = privateKey.export({ type: 'pkcs8', format: 'der' })
  return new Uint8Array(hkdfSync('sha256', secret, '', 'mailscout callback URLs', 32))
}

function offlineKeys(
  rootPath: string,
  certificatePath: string,
  signing: KeyPair,
): Omit<CoordinatorKeys, 'lost'> {
  const rootX = readFileSync(rootPath, 'utf8').trim()
  if (!isPublicKeyX(rootX))
    throw new MailscoutError(
      'KEY_UNREADABLE',
      `${rootPath} must contain the public root key (32 bytes in base64url). ${restoreKeyAdvice(rootPath)}`,
    )
  if (!existsSync(certificatePath)) {
    throw new MailscoutError(
      'KEY_UNREADABLE',
      `The root key is offline and ${certificatePath} is missing: certify the key ${signing.x} with the ` +
        'root key and save the certificate there',
    )
  }
  const certificate = readFileSync(certificatePath, 'utf8').trim()
  const certifiedUntilMs = certificatePattern.test(certificate) ? expiryOf(certificate) : null
  if (certifiedUntilMs === null)
    throw new MailscoutError(
      'KEY_UNREADABLE',
      `${certificatePath} is not a certificate. ${restoreKeyAdvice(certificatePath)}`,
    )
  const rootKid = thumbprint(rootX)
  return {
    rootX,
    rootKid,
    installation: installationName(rootKid),
    signing,
    callbackKey: callbackKeyOf(signing),
    certificate: async () => certificate,
    certifiedUntilMs,
    certifyProbe: () => null,
  }
}

/** Null if it cannot be read. */
function expiryOf(certificate: string): number | null {
  try {
    return (decodeJwt(certificate).exp ?? Number.POSITIVE_INFINITY) * 1000
  } catch {
    return null
  }
}
