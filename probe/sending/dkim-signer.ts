/** Signs test messages with nodemailer's DKIM. */
import { createPublicKey, hash, verify } from 'node:crypto'
import { tokenHeaderName } from '../../common/mail/message.ts'
import type { DkimKey } from './dkim-key.ts'

export type Sign = (message: Buffer) => Promise<Buffer>

/** Every header of a test message. nodemailer's default leaves out the last two. */
const headerFieldNames = [
  ...['From', 'To', 'Subject', 'Date', 'Message-ID'],
  ...['MIME-Version', 'Content-Type', 'Content-Transfer-Encoding', 'Auto-Submitted', tokenHeaderName],
].join(':')

/** Rejects unless a trial signature verifies, because nodemailer fails silently when it cannot sign. */
export async function createSigner({ privateKey, domain, selector }: DkimKey): Promise<Sign> {
  const { default: DKIM } = await import('nodemailer/lib/dkim')
  const dkim = new DKIM({ domainName: domain, keySelector: selector, privateKey, headerFieldNames })
  const sign: Sign = (message) =>
    new Promise((resolve, reject) => {
      const chunks: Buffer[] = []
      dkim
        .sign(message)
        .on('data', (chunk: Buffer) => chunks.push(chunk))
        .on('end', () => resolve(Buffer.concat(chunks)))
        .on('error', reject)
    })

  // The trial message is in relaxed form already (RFC 6376 §3.4.2), so only the signature needs converting.
  const from = `from:trial@${domain}\r\n`
  const body = 'Trial\r\n'
  const signed = (await sign(Buffer.from(`${from}\r\n${body}`))).toString()
  const field = signed.slice(0, signed.indexOf(from)).replace(/\s+/g, ' ')
  const [, tags = '', signature = ''] = /^DKIM-Signature: (.* b=)(.*)$/.exec(field) ?? []
  const data = Buffer.from(`${from}dkim-signature:${tags}`)
  const isValid = verify('sha256', data, createPublicKey(privateKey), Buffer.from(signature, 'base64'))
  if (!isValid || !tags.includes(`bh=${hash('sha256', body, 'base64')}`))
    throw new Error('a trial signature does not verify')
  return sign
}
