/** DKIM signatures with a key that the tests' DNS publishes for google.com. */
import { generateKeyPairSync } from 'node:crypto'
import { dkimSign } from 'mailauth/lib/dkim/sign.js'

const { publicKey, privateKey } = generateKeyPairSync('ed25519')
const raw = Buffer.from(publicKey.export({ format: 'jwk' }).x ?? '', 'base64url').toString('base64')
const record = `v=DKIM1; k=ed25519; p=${raw}`

/** TXT records by name. The same key also signs for a domain that is not Google's. */
export const googleKey = { 'test._domainkey.google.com': record, 'test._domainkey.forger.example': record }

export async function signedByGoogle(message: string, signingDomain = 'google.com'): Promise<string> {
  const key = {
    signingDomain,
    selector: 'test',
    privateKey: privateKey.export({ format: 'pem', type: 'pkcs8' }),
  }
  const { signatures } = await dkimSign(message, { ...key, signatureData: [key] })
  return signatures + message
}
