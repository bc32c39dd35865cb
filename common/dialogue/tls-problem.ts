/** Says in plain words why a TLS handshake failed. Pure. */
import { printable } from '../printable.ts'

/** Matched against OpenSSL's reason. `legacy_tls` helps with each of these. */
const outdated: readonly [RegExp, string][] = [
  [
    /unsupported protocol|alert protocol version|version too low/,
    'the server supports only TLS versions older than 1.2',
  ],
  [/dh key too small|dh param/, 'the server uses a Diffie-Hellman key that is too short'],
  [/(ee|ca) key too small/, "the key of the server's certificate is too short"],
  [/legacy renegotiation/, 'the server lacks secure renegotiation (RFC 5746)'],
  [/wrong signature type|legacy sigalg|md too weak/, 'the server signs with an outdated algorithm'],
  [
    /alert (handshake failure|insufficient security)|no shared cipher/,
    'the server rejected the handshake, probably because it has only outdated ciphers',
  ],
]

const searchText = (error: Error): string =>
  `${codeOf(error)} ${error.message}`.toLowerCase().replaceAll('_', ' ')

export const isNotTls = (error: Error): boolean =>
  /wrong version number|packet length too long/.test(searchText(error))

/**
 * Returns the end of a sentence, without a full stop, or undefined if this is not a known TLS error. `option`
 * is the name under which the user sets `legacy_tls`.
 */
export function explainTls(error: unknown, isLegacy = false, option = 'legacy_tls'): string | undefined {
  if (!(error instanceof Error)) return undefined
  if (isNotTls(error)) return 'the server did not answer in TLS'
  const problem = outdated.find(([reason]) => reason.test(searchText(error)))?.[1]
  if (problem === undefined) return undefined
  return isLegacy
    ? `the server has no TLS version, cipher or key that is accepted even with ${option}`
    : `${problem}. Update the server, or set ${option} to accept this`
}

export function tlsProblem(error: Error, isLegacy: boolean): string {
  const code = codeOf(error)
  // OpenSSL's message surrounds the reason with a thread id and a source file.
  const response = 'library' in error && 'reason' in error ? error.reason : error.message
  const raw = printable(`${code === '' ? '' : `${code}: `}${response}`)
  return explainTls(error, isLegacy) ?? raw.trim().replace(/\.$/, '').slice(0, 300)
}

const codeOf = (error: Error): string => ('code' in error && typeof error.code === 'string' ? error.code : '')
