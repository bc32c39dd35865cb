/** A DKIM key pair, in the forms that signers and DNS want. */
import { generateKeyPairSync } from 'node:crypto'

export type DkimKey = {
  /** PEM. */
  privateKey: string
  /** The text of the TXT record (RFC 6376, section 3.6.1). */
  record: string
}

export function makeDkimKey(): DkimKey {
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  return {
    privateKey: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    record: `v=DKIM1; k=rsa; p=${publicKey.export({ type: 'spki', format: 'der' }).toString('base64')}`,
  }
}
