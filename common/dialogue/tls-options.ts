/** Builds the TLS options for a private CA and `legacy_tls`, for both our own clients and libraries. */
import { constants } from 'node:crypto'
import {
  checkServerIdentity,
  createSecureContext,
  type SecureContext,
  type SecureContextOptions,
} from 'node:tls'
import { pemBlocks } from '../pem.ts'

export type KeyType = 'RSA' | 'ECDSA'

export type TlsChoices = {
  /** CAs to trust in addition to the public ones, or the server's own certificate (PEM). */
  ca?: string | undefined
  /** Also accept TLS 1.0 and 1.1, short keys and SHA-1. */
  legacy_tls?: boolean | undefined
  /** Makes a server with several certificates present this one. Without one, the handshake fails. */
  keyType?: KeyType | undefined
}

/**
 * A key share is sent only for the first group, so every server must support it. Otherwise the server asks
 * for a retry, and Dovecot then chooses P-384: an extra round trip, and four times the CPU time.
 */
const keyExchanges = 'X25519:X25519MLKEM768:P-256:P-384:P-521'

const legacy: SecureContextOptions = {
  minVersion: 'TLSv1',
  ciphers: 'DEFAULT:@SECLEVEL=0',
  // For servers that predate RFC 5746.
  secureOptions: constants.SSL_OP_LEGACY_SERVER_CONNECT,
}

const signatures: Record<KeyType, string> = {
  RSA: 'RSA-PSS+SHA256:RSA-PSS+SHA384:RSA-PSS+SHA512:RSA+SHA256:RSA+SHA384:RSA+SHA512',
  ECDSA: 'ECDSA+SHA256:ECDSA+SHA384:ECDSA+SHA512',
}

const contextsMax = 256
/** An LRU cache. */
const contexts = new Map<string, SecureContext>()

/** For `tls.connect`, and for libraries that pass their options on to it. */
export const tlsOptionsOf = (choices: TlsChoices) => ({
  secureContext: tlsContextOf(choices),
  checkServerIdentity: identityCheckOf(choices),
})

/** A certificate that the user has trusted identifies its server, whichever names it contains. */
export const identityCheckOf =
  ({ ca = '' }: TlsChoices): typeof checkServerIdentity =>
  (host, certificate) => {
    const error = checkServerIdentity(host, certificate)
    return error && pemBlocks(ca).some(({ der }) => der.equals(certificate.raw)) ? undefined : error
  }

/** Cached, because creating a context takes about a millisecond. */
export function tlsContextOf(choices: TlsChoices): SecureContext {
  const key = `${choices.legacy_tls ? 'legacy' : ''} ${choices.keyType ?? ''} ${choices.ca ?? ''}`
  const context = contexts.get(key) ?? createContext(choices)
  contexts.delete(key)
  contexts.set(key, context)
  const [oldest] = contexts.keys()
  if (contexts.size > contextsMax && oldest !== undefined) contexts.delete(oldest)
  return context
}

function createContext({ ca, legacy_tls, keyType }: TlsChoices): SecureContext {
  // Users may also supply an intermediate certificate, or the server's own.
  const context = withKeyExchanges({
    ...(legacy_tls && legacy),
    ...(keyType && { sigalgs: signatures[keyType] }),
    allowPartialTrustChain: ca !== undefined,
  })
  // The option `ca` replaces the public roots, and parsing them again would block the probe for each
  // customer. This adds to a copy of the store that belongs to this context alone.
  if (ca !== undefined) context.context.addCACert(ca)
  return context
}

function withKeyExchanges(options: SecureContextOptions): SecureContext {
  try {
    return createSecureContext({ ...options, ecdhCurve: keyExchanges })
  } catch {
    // A responder may run on a Node version that does not support all of these groups.
    return createSecureContext(options)
  }
}
