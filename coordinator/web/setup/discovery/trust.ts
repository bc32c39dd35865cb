/** Which of a discovery's untrusted certificates the user has chosen to trust. Pure. */
import type { Proposal } from '../../api/resources.ts'

export type UntrustedServer = Proposal['untrusted'][number]
/** The keys of the trusted certificates. */
export type Trust = readonly string[]

/** A renewed discovery that finds another certificate has another key, so the user is asked again. */
export const trustKeyOf = ({ host, certificate }: UntrustedServer): string => `${host} ${certificate?.sha256}`

/** As PEM. Undefined unless the user trusts it. */
export const trustedCertificate = (server: UntrustedServer, trusted: Trust): string | undefined =>
  (trusted.includes(trustKeyOf(server)) && server.certificate?.pem) || undefined
