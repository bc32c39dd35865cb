/** Describes a server's rejected certificate, so that the user can decide whether to trust it. */
import { X509Certificate } from 'node:crypto'
import { caCharsMax } from '../../common/limits.ts'
import type { UntrustedCertificate } from '../../common/wire/discovery.ts'
import type { Service, ServiceResult } from '../checks/service.ts'

type Checked = Service & { result: ServiceResult }

/** A second check shows whether trust would help. It does not with an expired certificate, for example. */
export async function untrustedCertificateOf(
  { result: { tls }, ...service }: Checked,
  check: (service: Service) => Promise<ServiceResult>,
): Promise<UntrustedCertificate | undefined> {
  if (tls?.rejected === undefined || tls.certificate === undefined) return undefined
  const { subject, issuer, valid_until } = tls.certificate
  const presented = new X509Certificate(tls.rejected)
  const pem = presented.toString()
  const trusting = { ...service, target: { ...service.target, ca: pem } } as Service
  const wouldPass = pem.length <= caCharsMax && (await check(trusting)).outcome === 'ok'
  return {
    subject,
    issuer,
    valid_until,
    sha256: presented.fingerprint256,
    names_host: presented.checkHost(service.target.host ?? '') !== undefined,
    ...(wouldPass && { pem }),
  }
}
