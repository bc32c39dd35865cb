/** SCRAM-SHA-256 (RFC 5802, RFC 7677), bound to the server's certificate if possible (RFC 5929 §4). */
import { createHash, createHmac, pbkdf2, type X509Certificate } from 'node:crypto'
import { promisify } from 'node:util'
import { systemRuntime } from '../../../../../common/runtime.ts'
import { int32, type Wire } from './wire.ts'

export const boundMechanism = 'SCRAM-SHA-256-PLUS'

/** `unoffered`: we support binding and say so, which lets the server detect that its offer was stripped. */
export type Binding = Buffer | 'unoffered' | 'none'

const hmac = (key: Buffer, text: string) => createHmac('sha256', key).update(text).digest()

/** Returns once the server has proved that it knows the password too. */
export async function scram(wire: Wire, password: string, binding: Binding): Promise<void> {
  const isBound = typeof binding !== 'string'
  const header = `${isBound ? 'p=tls-server-end-point' : binding === 'none' ? 'n' : 'y'},,`
  const nonce = Buffer.from(systemRuntime.randomBytes(18)).toString('base64')
  const first = `n=,r=${nonce}`
  wire.send(
    'p',
    isBound ? boundMechanism : 'SCRAM-SHA-256',
    '\0',
    int32((header + first).length),
    header,
    first,
  )

  const challenge = await expectStep(wire, 11)
  const [, joined = '', salt = '', rounds] = /^r=([^,]+),s=([^,]+),i=(\d{1,7})(?:,|$)/.exec(challenge) ?? []
  if (!joined.startsWith(nonce)) throw new Error('the server sent an invalid SCRAM challenge')
  // The only part of SASLprep (RFC 4013) that affects realistic passwords.
  const prepared = password.normalize('NFKC')
  const salted = await promisify(pbkdf2)(prepared, Buffer.from(salt, 'base64'), Number(rounds), 32, 'sha256')
  const channel = Buffer.concat([Buffer.from(header), ...(isBound ? [binding] : [])])
  const final = `c=${channel.toString('base64')},r=${joined}`
  const transcript = `${first},${challenge},${final}`
  const key = hmac(salted, 'Client Key')
  const signature = hmac(createHash('sha256').update(key).digest(), transcript)
  const proof = Buffer.from(key.map((byte, index) => byte ^ (signature[index] ?? 0)))
  wire.send('p', `${final},p=${proof.toString('base64')}`)

  const [verifier] = (await expectStep(wire, 12)).split(',')
  if (verifier !== `v=${hmac(hmac(salted, 'Server Key'), transcript).toString('base64')}`)
    throw new Error('the server did not prove that it knows the password')
}

async function expectStep(wire: Wire, step: number): Promise<string> {
  const { type, body } = await wire.next()
  if (type !== 'R' || body.readUInt32BE() !== step) throw new Error('the server cut the SCRAM exchange short')
  return body.toString('utf8', 4)
}

/** Uses the signature's hash function. Null if Node does not name one, as for Ed25519 and RSA-PSS. */
export function certificateHash(certificate: X509Certificate): Buffer | null {
  const name = /sha(1|224|256|384|512)|md5/i.exec(certificate.signatureAlgorithm ?? '')?.[0].toLowerCase()
  if (name === undefined) return null
  return createHash(['md5', 'sha1'].includes(name) ? 'sha256' : name)
    .update(certificate.raw)
    .digest()
}
