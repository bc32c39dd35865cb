/** The responses of a status page, prepared once for all visitors. */
import { embeddable, type File, type Headers, prepare } from '../../../api/prepared-file.ts'
import type { PublicStatus } from '../contract/public-status.ts'
import { fileNames } from '../core/address.ts'
import { asUnknown } from '../core/current.ts'
import { renderBadge } from './badge.ts'
import type { Copy } from './copies.ts'
import { renderFeed } from './feed.ts'
import { pagePolicy, renderMessage, renderPage } from './page.ts'

/** Keyed by the file name that follows the page's URL. The page itself has the empty name. */
export type Files = Map<string, File>

const htmlType = 'text/html; charset=utf-8'
/** The page has no script, so the `refresh` header keeps an open tab up to date. */
const pageHeaders = { 'content-security-policy': pagePolicy, refresh: '60' }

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

const message = (status: number, title: string, text: string, more: Headers = {}): File =>
  prepare(renderMessage(title, text), htmlType, { ...pageHeaders, ...more }, status)

export const notFound = message(404, 'No status page here', 'Check the address, or ask for the current link.')
export const unavailable = message(
  503,
  'Status unknown',
  'The status cannot be read at the moment. This page tries again by itself.',
  { 'retry-after': '15', refresh: '15', ...embeddable },
)
