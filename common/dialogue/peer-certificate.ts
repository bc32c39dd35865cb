/**
 * Reads a server's certificate once per connection, and parses it once for all connections that present it.
 */
import type { X509Certificate } from 'node:crypto'
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls'

const parsedMax = 1000
/** By the SHA-256 of the certificate. When it is full, the oldest entry goes. */
const parsed = new Map<string, DetailedPeerCertificate>()

function fieldsOf(certificate: X509Certificate | undefined): DetailedPeerCertificate {
  // As Node answers for a server without a certificate.
  if (certificate === undefined) return {} as DetailedPeerCertificate
  const { fingerprint256 } = certificate
  const fields = parsed.get(fingerprint256) ?? (certificate.toLegacyObject() as DetailedPeerCertificate)
  parsed.set(fingerprint256, fields)
  const [oldest] = parsed.keys()
  if (parsed.size > parsedMax && oldest !== undefined) parsed.delete(oldest)
  return fields
}

/**
 * Call before the handshake. To compare the host name, Node would convert the whole chain to objects, which
 * takes a quarter of a check's CPU time. Nothing about trust is remembered: OpenSSL verifies the chain and
 * the signature, and Node compares the name, on every connection.
 */
export function readCertificateOnce(socket: TLSSocket): void {
  const read = socket.getPeerX509Certificate.bind(socket)
  let certificate: X509Certificate | undefined
  // Node takes the certificate off the chain, so a second call would return its issuer.
  socket.getPeerX509Certificate = () => {
    certificate ??= read()
    return certificate
  }
  socket.getPeerCertificate = () => fieldsOf(socket.getPeerX509Certificate())
}
