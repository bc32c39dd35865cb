/**
 * Public status pages. A page is rendered only from contract/public-status.ts, and served from memory, so its
 * database load does not grow with its visitors.
 */
import type { Feature } from '../feature.ts'
import { serveStatusPages } from './api/serve.ts'
import { registerStatusPages } from './api/status-pages.ts'

export const statusPages: Feature = {
  routes: [registerStatusPages],
  serveFirst: serveStatusPages,
}
