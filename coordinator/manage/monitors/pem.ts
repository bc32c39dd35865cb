/** Validates the CA certificates and private keys in a request. */

import { createPrivateKey } from 'node:crypto'
import { caCharsMax } from '../../../common/limits.ts'
import { pemBlocks, readCertificates } from '../../../common/pem.ts'

/** Returns the certificates as normalized PEM. The error's message completes the sentence "ca …". */
export function readCa(pasted: string): string {
  if (pemBlocks(pasted).some(({ label }) => label.includes('PRIVATE KEY')))
    throw new Error('contains a private key: give only the certificate')
  let pem: string
  try {
    pem = readCertificates(pasted)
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

/** Returns undefined unless the text is an RSA key, which is the type that Google issues. */
export function readRsaKey(pasted: string): string | undefined {
  const [block] = pemBlocks(pasted)
  try {
    const type = block?.label.startsWith('RSA') ? 'pkcs1' : 'pkcs8'
    const key = createPrivateKey({ key: block?.der ?? '', format: 'der', type })
    return key.asymmetricKeyType === 'rsa' ? String(key.export({ format: 'pem', type: 'pkcs8' })) : undefined
  } catch {
    return undefined
  }
}
