/** Compares TLSA records with the certificates that a mail server presents (RFC 7672 §3). */
import { createHash, createPublicKey, type KeyObject, X509Certificate } from 'node:crypto'
import type { Tlsa } from '../../../common/dns/records.ts'

const trustAnchor = 2
const endEntity = 3
const wholeCertificate = 0
const publicKey = 1
const exact = 0
const digests: Record<number, { name: string; hexLength: number }> = {
  1: { name: 'sha256', hexLength: 64 },
  2: { name: 'sha512', hexLength: 128 },
}

export const formatTlsa = ({ usage, selector, matchingType, data }: Tlsa): string =>
  `${usage} ${selector} ${matchingType} ${data}`

/** Usages 0 and 1 rely on public authorities, on which mail servers do not agree (§3.1.3). */
export const isUsable = ({ usage, selector, matchingType, data }: Tlsa): boolean =>
  (usage === trustAnchor || usage === endEntity) &&
  (selector === wholeCertificate || selector === publicKey) &&
  (matchingType === exact
    ? fullKey({ usage, selector, matchingType, data }) !== undefined
    : data.length === digests[matchingType]?.hexLength)

/** Of the digests for one usage and selector, senders use only the strongest (RFC 7671 §9). */
export function usedRecords(records: readonly Tlsa[]): Tlsa[] {
  const usable = records.filter(isUsable)
  const hasStronger = ({ usage, selector, matchingType }: Tlsa) =>
    usable.some((one) => one.usage === usage && one.selector === selector && one.matchingType > matchingType)
  return usable.filter((record) => record.matchingType === exact || !hasStronger(record))
}

function dataOf(certificate: X509Certificate, selector: number, matchingType: number): string {
  const bytes =
    selector === publicKey ? certificate.publicKey.export({ type: 'spki', format: 'der' }) : certificate.raw
  const digest = digests[matchingType]
  return digest === undefined ? bytes.toString('hex') : createHash(digest.name).update(bytes).digest('hex')
}

/** The record that RFC 7672 recommends for this certificate. */
export const recommendedTlsa = (certificate: X509Certificate): string =>
  `3 1 1 ${dataOf(certificate, publicKey, 1)}`

/** `names`: the certificate may be for any of them. */
export type Presented = { chain: readonly X509Certificate[]; names: readonly string[]; nowMs: number }
/** `wrong_name`, `expired`: the trust anchor matches, but the certificate it issued is not acceptable. */
export type Match = 'match' | 'mismatch' | 'wrong_name' | 'expired'

/** The record must satisfy `isUsable`. */
export function matchTlsa(record: Tlsa, { chain, names, nowMs }: Presented): Match {
  const [leaf] = chain
  if (leaf === undefined) return 'mismatch'
  const matchesRecord = (certificate: X509Certificate) =>
    dataOf(certificate, record.selector, record.matchingType) === record.data
  // §3.1.1: the name and the validity dates are ignored.
  if (record.usage === endEntity) return matchesRecord(leaf) ? 'match' : 'mismatch'
  const path = pathFrom(leaf, chain)
  // An anchor that is published in full need not be in the chain (RFC 7671 §5.2.2, §5.2.3).
  const key = fullKey(record)
  const top = path.findIndex((certificate, at) => {
    const issuer = path[at + 1]
    return (issuer !== undefined && matchesRecord(issuer)) || (key !== undefined && certificate.verify(key))
  })
  if (top < 0) return 'mismatch'
  const isCurrent = ({ validFromDate, validToDate }: X509Certificate) =>
    validFromDate.getTime() <= nowMs && nowMs <= validToDate.getTime()
  if (!path.slice(0, top + 1).every(isCurrent)) return 'expired'
  return names.some((name) => leaf.checkHost(name, { partialWildcards: false })) ? 'match' : 'wrong_name'
}

/** The leaf and its issuers. Servers send them in any order. */
function pathFrom(leaf: X509Certificate, chain: readonly X509Certificate[]): X509Certificate[] {
  const path = [leaf]
  for (const certificate of path) {
    const issuer = chain.find(
      (other) =>
        !path.includes(other) &&
        other.ca &&
        certificate.checkIssued(other) &&
        certificate.verify(other.publicKey),
    )
    if (issuer !== undefined) path.push(issuer)
  }
  return path
}

/** Undefined for a digest, and for data that cannot be parsed. */
function fullKey({ selector, matchingType, data }: Tlsa): KeyObject | undefined {
  if (matchingType !== exact) return undefined
  const der = Buffer.from(data, 'hex')
  try {
    return selector === publicKey
      ? createPublicKey({ key: der, format: 'der', type: 'spki' })
      : new X509Certificate(der).publicKey
  } catch {
    return undefined
  }
}
