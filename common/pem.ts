/** Reads certificates and keys as pasted: on one line, with `\n` written out, or among other text. */
import { X509Certificate } from 'node:crypto'

export function pemBlocks(text: string): { label: string; der: Buffer }[] {
  const blocks = text.replace(/\\[rn]/g, ' ').matchAll(/-----BEGIN ([A-Z0-9 ]{1,30})-----([^-]*)-----END /g)
  return [...blocks].map(([, label = '', body = '']) => ({ label, der: Buffer.from(body, 'base64') }))
}

/** Returns all certificates in standard PEM. Throws if there is none, or if one is damaged. */
export function readCertificates(content: string | Buffer): string {
  const blocks = pemBlocks(content.toString()).filter(({ label }) => label.endsWith('CERTIFICATE'))
  // Some consoles show only the base64, and Windows exports binary files (DER).
  const bare = typeof content === 'string' ? Buffer.from(content, 'base64') : content
  const ders = blocks.length === 0 ? [bare] : blocks.map(({ der }) => der)
  return ders.map((der) => new X509Certificate(der).toString()).join('')
}
