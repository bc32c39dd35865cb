/** Target fields for servers that need nonstandard TLS settings. */
import { Type } from 'typebox'
import { field } from '../schemas.ts'
import { pemCharsMax } from './login.ts'

export const tlsOptions = {
  ca: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: pemCharsMax,
      expects: 'a PEM certificate',
      description:
        "The certificate of a private CA, or the server's own, in PEM format. It is trusted for this " +
        "server, besides the public CAs. The server's own need not contain its name",
      examples: ['-----BEGIN CERTIFICATE----- MIIB… -----END CERTIFICATE-----'],
    }),
  ),
  legacy_tls: Type.Optional(
    field(
      Type.Boolean(),
      'Also accept TLS 1.0 and 1.1 and short keys. These are insecure: use it only for a server ' +
        'that cannot be upgraded',
      false,
    ),
  ),
}
