/** What a private CA and `legacy_tls` mean for TLS, for our own clients and for the libraries alike. */
import { getCACertificates, type SecureContextOptions } from 'node:tls'

export type TlsChoices = { ca?: string | undefined; legacy_tls?: boolean | undefined }

export const tlsOptionsOf = ({
  ca,
  legacy_tls,
}: TlsChoices): SecureContextOptions & { minDHSize?: number } => ({
  ...(ca === undefined ? {} : { ca: [...getCACertificates(), ca] }),
  ...(legacy_tls ? { minVersion: 'TLSv1', ciphers: 'DEFAULT:@SECLEVEL=0', minDHSize: 1024 } : {}),
})
