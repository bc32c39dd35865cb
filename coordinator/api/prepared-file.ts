/** A response that is prepared once for all visitors: headers and bytes, plain and gzipped. */
import { hash } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { securityHeaders } from './security-headers.ts'

export type Headers = Record<string, string>
type Response = { status: number; headers: Headers; body: Uint8Array }
export type File = { plain: Response; gzip: Response }

/** Other sites may show an image and fetch data. */
export const embeddable = {
  'cross-origin-resource-policy': 'cross-origin',
  'access-control-allow-origin': '*',
}

// Over plain http, browsers log an error for this header, and these pages have no script to protect.
const { 'cross-origin-opener-policy': _, ...secure } = securityHeaders

export function prepare(content: string | Buffer, type: string, more: Headers, status = 200): File {
  const body = Buffer.from(content)
  const headers = {
    ...secure,
    'content-type': type,
    // Caches must always revalidate, or they could show "operational" during an outage.
    'cache-control': 'no-cache',
    vary: 'accept-encoding',
    ...(status === 200 && { etag: `W/"${hash('sha256', body, 'base64url').slice(0, 22)}"` }),
    ...more,
  }
  const response = (bytes: Buffer, encoding: Headers = {}): Response => ({
    status,
    headers: { ...headers, ...encoding, 'content-length': String(bytes.length) },
    body: bytes,
  })
  const plain = response(body)
  const isText = typeof content === 'string'
  return { plain, gzip: isText ? response(gzipSync(body), { 'content-encoding': 'gzip' }) : plain }
}
