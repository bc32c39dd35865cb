/**
 * Creates a self-signed certificate, so that an inbox without a configured one still offers TLS. Node can
 * read certificates but not write them, so the few required fields (RFC 5280 §4.1) are encoded here.
 */
import { generateKeyPairSync, sign } from 'node:crypto'
import { dayMs } from '../../common/durations.ts'
import { chunks } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import type { Certificate } from './certificate.ts'

/** Nobody verifies it, so it only has to outlast the process, also on a machine with a wrong clock. */
const validMs = 3650 * dayMs

export function selfSigned(name: string, runtime: Pick<Runtime, 'wallMs' | 'randomBytes'>): Certificate {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' })
  const nowMs = runtime.wallMs()
  const toBeSigned = der.sequence(
    der.tagged(0, der.integer(Buffer.of(2))), // version 3
    der.integer(Buffer.concat([Buffer.of(1), runtime.randomBytes(15)])),
    ecdsaWithSha256,
    commonName(name),
    der.sequence(der.time(nowMs - validMs), der.time(nowMs + validMs)),
    commonName(name),
    publicKey.export({ type: 'spki', format: 'der' }),
    der.tagged(3, der.sequence(alternativeName(name))),
  )
  const signature = sign('sha256', toBeSigned, privateKey)
  const certificate = der.sequence(toBeSigned, ecdsaWithSha256, der.bits(signature)).toString('base64')
  return {
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    cert: ['-----BEGIN CERTIFICATE-----', ...chunks(certificate, 64), '-----END CERTIFICATE-----', ''].join(
      '\n',
    ),
  }
}

/** One value: its tag, its length and its content (X.690 §8.1). */
function value(tag: number, ...parts: Uint8Array[]): Buffer {
  const content = Buffer.concat(parts)
  const { length } = content
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff]
  return Buffer.concat([Buffer.of(tag, ...size), content])
}

const der = {
  integer: (bytes: Uint8Array) => value(0x02, bytes),
  bits: (bytes: Uint8Array) => value(0x03, Buffer.of(0), bytes),
  octets: (bytes: Uint8Array) => value(0x04, bytes),
  /** An object identifier, in its encoded form. */
  id: (hex: string) => value(0x06, Buffer.from(hex, 'hex')),
  text: (text: string) => value(0x0c, Buffer.from(text)),
  /** `YYYYMMDDHHMMSSZ`. Years before 2050 are written with two digits (RFC 5280 §4.1.2.5). */
  time: (ms: number) => {
    const digits = `${new Date(ms).toISOString().replace(/\D/g, '').slice(0, 14)}Z`
    return digits < '2050' ? value(0x17, Buffer.from(digits.slice(2))) : value(0x18, Buffer.from(digits))
  },
  sequence: (...parts: Uint8Array[]) => value(0x30, ...parts),
  set: (...parts: Uint8Array[]) => value(0x31, ...parts),
  tagged: (number: number, ...parts: Uint8Array[]) => value(0xa0 | number, ...parts),
}

const ecdsaWithSha256 = der.sequence(der.id('2a8648ce3d040302'))

/** X.520 allows 64 characters. The subject alternative name holds the full name. */
const commonName = (name: string): Buffer =>
  der.sequence(der.set(der.sequence(der.id('550403'), der.text(name.slice(0, 64)))))

const alternativeName = (name: string): Buffer =>
  der.sequence(der.id('551d11'), der.octets(der.sequence(value(0x82, Buffer.from(name)))))
