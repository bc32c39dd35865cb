/** The responses of a status page, prepared once for all visitors: headers and bytes, plain and gzipped. */
import { hash } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { securityHeaders } from '../../../api/security-headers.ts'
import type { PublicStatus } from '../contract/public-status.ts'
import { fileNames } from '../core/address.ts'
import { asUnknown } from '../core/current.ts'
import { renderBadge } from './badge.ts'
import type { Copy } from './copies.ts'
import { renderFeed } from './feed.ts'
import { pagePolicy, renderMessage, renderPage } from './page.ts'

type Headers = Record<string, string>
type Response = { status: number; headers: Headers; body: Uint8Array }
export type File = { plain: Response; gzip: Response }
/** Keyed by the file name that follows the page's URL. The page itself has the empty name. */
export type Files = Map<string, File>

const htmlType = 'text/html; charset=utf-8'
/** The page has no script, so the `refresh` header keeps an open tab up to date. */
const pageHeaders = { 'content-security-policy': pagePolicy, refresh: '60' }
/** Other sites may show the badge and fetch the data. */
const embeddable = { 'cross-origin-resource-policy': 'cross-origin', 'access-control-allow-origin': '*' }

// Over plain http, browsers log an error for this header, and these pages have no script to protect.
const { 'cross-origin-opener-policy': _, ...secure } = securityHeaders

function prepare(content: string | Buffer, type: string, more: Headers, status = 200): File {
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

function renderFiles(status: PublicStatus, isPublic: boolean): Files {
  const hidden = isPublic ? {} : { 'x-robots-tag': 'noindex, nofollow', 'cache-control': 'private, no-cache' }
  const data = { ...embeddable, ...hidden }
  return new Map([
    ['', prepare(renderPage(status), htmlType, { ...pageHeaders, ...hidden })],
    [fileNames.json, prepare(JSON.stringify(status), 'application/json; charset=utf-8', data)],
    [fileNames.feed, prepare(renderFeed(status), 'application/atom+xml; charset=utf-8', data)],
    [fileNames.badge, prepare(renderBadge(status), 'image/svg+xml; charset=utf-8', data)],
  ])
}

export function copyOf(status: PublicStatus, isPublic: boolean): Copy<Files> {
  const files = renderFiles(status, isPublic)
  const stale = renderFiles(asUnknown(status), isPublic)
  const bytes = [...files.values(), ...stale.values()].reduce(
    (sum, file) => sum + file.plain.body.length + file.gzip.body.length,
    0,
  )
  return { files, stale, bytes }
}

export function logoFile(dataUrl: string): File {
  const [, type = '', , base64 = ''] = dataUrl.split(/[:;,]/)
  return prepare(Buffer.from(base64, 'base64'), type, embeddable)
}

const message = (status: number, title: string, text: string, more: Headers = {}): File =>
  prepare(renderMessage(title, text), htmlType, { ...pageHeaders, ...more }, status)

export const notFound = message(404, 'No status page here', 'Check the address, or ask for the current link.')
export const unavailable = message(
  503,
  'Status unknown',
  'The status cannot be read at the moment. This page tries again by itself.',
  { 'retry-after': '15', refresh: '15', ...embeddable },
)
