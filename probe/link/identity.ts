/**
 * The probe's identity: its key (`keys/probe.pem`) and its enrollment data (`identity.json`), which are its
 * id, the root key, the return address and the newest probe certificate.
 */
import type { KeyObject } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { MailscoutError } from '../../common/errors.ts'
import { shellWord } from '../../common/host/shell.ts'
import { publicKeyFromX, thumbprint } from '../../common/mail/jws.ts'
import { type CertificateClaims, verifyCertificate } from '../../common/mail/token.ts'
import {
  installationName,
  type KeyPair,
  loadOrCreateKeyPair,
  writePrivateFile,
} from '../../common/wire/keys.ts'
import { CompactJws, checker, MailAddress, PublicKeyX, strict, Uuid } from '../../common/wire/schema.ts'

export type Root = {
  /** The raw public key, base64url. */
  x: string
  kid: string
  publicKey: KeyObject
}

export type Identity = {
  readonly probeId: string
  readonly keyPair: KeyPair
  /** It changes with `moveTo`, so keep no copy. */
  readonly returnAddress: string
  readonly rootX: string
  readonly root: Root
  /** The installation's name: the issuer of documents we accept, and the audience of those we sign. */
  readonly installation: string
  /** The newest certificate, which is included in test messages. */
  certificate(): string
  /** The certificate's expiry, as Unix time in ms. */
  certificateEndsMs(): number
  /**
   * Saves a newer certificate to disk, then uses it. Returns false if it is not newer. Throws
   * CERTIFICATE_INVALID, ISSUER_UNKNOWN, SIGNATURE_INVALID or DOCUMENT_MALFORMED if it is not valid for this
   * probe. One for the wanted return address is only kept for `moveTo`.
   */
  renew(certificate: string): boolean
  /** Names the only other address for which a certificate is accepted. */
  want(returnAddress: string): void
  isCertifiedFor(returnAddress: string): boolean
  /** Saves the certificate for this address, then uses both. Does nothing if there is none. */
  moveTo(returnAddress: string): void
}

const IdentityFile = strict({
  probe_id: Uuid,
  root_x: PublicKeyX,
  return_address: MailAddress,
  certificate: CompactJws,
})
const checkIdentityFile = checker(IdentityFile, 'IDENTITY_UNREADABLE')

export type Enrolled = { probeId: string; rootX: string; returnAddress: string; certificate: string }

export const identityPath = (dataDir: string): string => join(dataDir, 'identity.json')
export const probeKeyPath = (dataDir: string): string => join(dataDir, 'keys', 'probe.pem')

export const newTokenAdvice =
  'get a new token (POST /v1/probes/ID/enrolment-token with {"reset":true}) for MAILSCOUT_ENROLMENT_TOKEN'

function enrollAgainAdvice(paths: readonly string[]): string {
  const moves = paths
    .filter((path) => existsSync(path))
    .map((path) => `mv ${shellWord(path)} ${shellWord(`${path}.damaged`)}`)
  return `To enroll the probe again, ${newTokenAdvice}, and run:\n  ${moves.join(' && ')}`
}

/** Creates the key, unless the probe has enrolled with one. Throws KEY_UNREADABLE. */
export function loadProbeKey(dataDir: string): KeyPair {
  const path = probeKeyPath(dataDir)
  const advice = enrollAgainAdvice([path, identityPath(dataDir)])
  if (existsSync(identityPath(dataDir)) && !existsSync(path))
    throw new MailscoutError('KEY_UNREADABLE', `${path} is missing. ${advice}`)
  return loadOrCreateKeyPair(path, advice)
}

export const rootFromX = (x: string): Root => ({ x, kid: thumbprint(x), publicKey: publicKeyFromX(x) })

/** Returns undefined before enrollment. Throws IDENTITY_UNREADABLE, or the same errors as `renew`. */
export function loadIdentity(dataDir: string, keyPair: KeyPair): Identity | undefined {
  const path = identityPath(dataDir)
  if (!existsSync(path)) return undefined
  return createIdentity(dataDir, keyPair, readIdentityFile(path))
}

/** Verifies the enrollment data and saves it before it is used. */
export function adoptIdentity(dataDir: string, keyPair: KeyPair, enrolled: Enrolled): Identity {
  const identity = createIdentity(dataDir, keyPair, enrolled)
  save(dataDir, enrolled)
  return identity
}

function readIdentityFile(path: string): Enrolled {
  try {
    const file = checkIdentityFile(JSON.parse(readFileSync(path, 'utf8')))
    return {
      probeId: file.probe_id,
      rootX: file.root_x,
      returnAddress: file.return_address,
      certificate: file.certificate,
    }
  } catch (cause) {
    throw new MailscoutError('IDENTITY_UNREADABLE', `${path} is damaged. ${enrollAgainAdvice([path])}`, {
      cause,
    })
  }
}

function createIdentity(dataDir: string, keyPair: KeyPair, enrolled: Enrolled): Identity {
  const root = rootFromX(enrolled.rootX)
  let certificate = enrolled.certificate
  let claims = certifiedClaims(certificate, enrolled, keyPair)
  requireAddress(claims, enrolled.returnAddress)
  let wanted = claims.ret
  let offered: { certificate: string; claims: CertificateClaims } | undefined
  const use = (next: string, nextClaims: CertificateClaims): void => {
    save(dataDir, { ...enrolled, returnAddress: nextClaims.ret, certificate: next })
    certificate = next
    claims = nextClaims
  }
  return {
    probeId: enrolled.probeId,
    keyPair,
    get returnAddress() {
      return claims.ret
    },
    rootX: root.x,
    root,
    installation: installationName(root.kid),
    certificate: () => certificate,
    certificateEndsMs: () => claims.exp * 1000,
    renew(candidate) {
      const candidateClaims = certifiedClaims(candidate, enrolled, keyPair)
      if (candidateClaims.ret !== claims.ret) {
        requireAddress(candidateClaims, wanted)
        offered = { certificate: candidate, claims: candidateClaims }
        return false
      }
      if (candidateClaims.exp <= claims.exp) return false
      use(candidate, candidateClaims)
      return true
    },
    want(address) {
      wanted = address
    },
    isCertifiedFor: (address) => address === claims.ret || address === offered?.claims.ret,
    moveTo(address) {
      if (offered?.claims.ret !== address) return
      use(offered.certificate, offered.claims)
      offered = undefined
    },
  }
}

function requireAddress({ ret }: CertificateClaims, address: string): void {
  if (ret === address) return
  const message = `The probe certificate is for another return address, ${ret}`
  throw new MailscoutError('CERTIFICATE_INVALID', message)
}

function certifiedClaims(
  certificate: string,
  enrolled: Omit<Enrolled, 'certificate'>,
  keyPair: KeyPair,
): CertificateClaims {
  const claims = verifyCertificate(certificate, [enrolled.rootX])
  const errors = [
    claims.x === keyPair.x ? undefined : 'a key other than keys/probe.pem',
    claims.sub === enrolled.probeId ? undefined : `another probe, ${claims.sub}`,
  ].filter((error) => error !== undefined)
  if (errors.length > 0)
    throw new MailscoutError(
      'CERTIFICATE_INVALID',
      `The probe certificate is for ${errors.join(' and for ')}`,
    )
  return claims
}

function save(dataDir: string, enrolled: Enrolled): void {
  const file = {
    probe_id: enrolled.probeId,
    root_x: enrolled.rootX,
    return_address: enrolled.returnAddress,
    certificate: enrolled.certificate,
  }
  writePrivateFile(identityPath(dataDir), `${JSON.stringify(file, undefined, 2)}\n`)
}
