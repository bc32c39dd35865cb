/** Certificates and keys as people paste them: on one line, with `\n` written out, or among other text. */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { caCharsMax } from '../../common/limits.ts'

type Block = { label: string; der: Buffer }

function blocksIn(pasted: string): Block[] {
  const text = pasted.replace(/\\[rn]/g, ' ')
  return [...text.matchAll(/-----BEGIN ([A-Z0-9 ]{1,30})-----([^-]*)-----END /g)].map(
    ([, label = '', body = '']) => ({
      label,
      der: Buffer.from(body, 'base64'),
    }),
  )
}

/** The certificates in their usual form. The error's message completes the sentence "ca …". */
export function readCa(pasted: string): string {
  const blocks = blocksIn(pasted)
  if (blocks.some(({ label }) => label.includes('PRIVATE KEY')))
    throw new Error('contains a private key: give only the certificate')
  let pem: string
  try {
    // Some consoles show only the base64 between the two lines.
    const ders = blocks.length === 0 ? [Buffer.from(pasted, 'base64')] : blocks.map(({ der }) => der)
    pem = ders.map((der) => new X509Certificate(der).toString()).join('')
  } catch {
    throw new Error(
      'must be a complete certificate in PEM format, from -----BEGIN CERTIFICATE----- to its last line. ' +
        'Convert a binary file with: openssl x509 -inform der -in FILE',
    )
  }
  if (pem.length > caCharsMax)
    throw new Error("has too many certificates: give only those of this server's CA")
  return pem
}

/** Undefined if it is no RSA key, which is what Google issues. */
export function readRsaKey(pasted: string): string | undefined {
  const [block] = blocksIn(pasted)
  try {
    const type = block?.label.startsWith('RSA') ? 'pkcs1' : 'pkcs8'
    const key = createPrivateKey({ key: block?.der ?? '', format: 'der', type })
    return key.asymmetricKeyType === 'rsa' ? String(key.export({ format: 'pem', type: 'pkcs8' })) : undefined
  } catch {
    return undefined
  }
}
